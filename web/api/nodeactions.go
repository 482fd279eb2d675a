package api

import (
	"errors"
	"maps"
	"net/http"
)

// actOnNode implements ActOnNode.
func (a *API) actOnNode(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	var q NodeAction
	if err := c.body(&q); err != nil {
		return err
	}
	effect, n, err := a.effectOn(c, q.Action)
	switch {
	case err != nil:
		return err
	case !effect.Allowed:
		return &Problem{Status: http.StatusConflict, Code: "conflict", Detail: effect.Reason}
	}
	switch q.Action {
	case "drain", "resume":
		err = control.Drain(c.ctx(), n.ID, q.Action == "drain")
	case "remove":
		err = control.Remove(c.ctx(), n.ID)
	case "make_master":
		err = control.MakeMaster(c.ctx(), n.ID)
	default:
		return badParameter("action: expected drain, resume, remove or make_master, not %q.", clip(q.Action))
	}
	if err != nil {
		return nodeRefused(err)
	}
	return c.NoContent(http.StatusNoContent)
}

// nodeRefused makes an error an answer that says why a node can't be changed, such as "no other node can lead".
func nodeRefused(err error) error {
	var p *Problem
	if err = refused(err); errors.As(err, &p) {
		return p
	}
	return Problem{Status: http.StatusConflict, Code: "conflict"}.because(err)
}

// changeNodeTags implements ChangeNodeTags.
func (a *API) changeNodeTags(c *Call) error {
	control, n, err := a.controlledNode(c)
	if err != nil {
		return err
	}
	var q NodeTags
	if err := c.body(&q); err != nil {
		return err
	}
	if q.Before != nil && !maps.Equal(q.Before, n.Tags) {
		return Problem{Status: http.StatusConflict, Code: changedMeanwhile}.
			saying("Somebody has changed the tags of %s since you opened them. Nothing was changed.", n.Addr)
	}
	if err := control.SetTags(c.ctx(), n.NodeID, q.Tags); err != nil {
		return nodeRefused(err)
	}
	return c.NoContent(http.StatusNoContent)
}

func (a *API) controlledNode(c *Call) (Control, *Node, error) {
	control, err := a.control()
	if err != nil {
		return nil, nil, err
	}
	_, all, err := a.nodeList(c)
	if err != nil {
		return nil, nil, err
	}
	n, err := findNode(all, c.Param("node"))
	return control, n, err
}
