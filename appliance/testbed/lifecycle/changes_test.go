//go:build lifecycle

package lifecycle

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"seikan/appliance/testbed/lifecycle/model"
)

// This file has the events in which a user changes something between two starts.

var (
	sourceAddressEvents = []string{"source-alias", "source-port"}
	addressEvents       = slices.Concat(sourceAddressEvents, []string{"target-alias", "target-port"})
	targetEvents        = []string{"new-target", "reinstall-target", "restore-target", "move-target"}
	changeEvents        = slices.Concat(addressEvents, targetEvents, []string{"rename", "second-state", "backfill-again"})
)

// spell returns a part of a job or a command with the present names of its servers and databases.
func (p *play) spell(text string) string {
	for first, present := range p.spellings {
		text = strings.ReplaceAll(text, first, present)
	}
	return text
}

func (p *play) spellAll(texts []string) (spelled []string) {
	for _, text := range texts {
		spelled = append(spelled, p.spell(text))
	}
	return spelled
}

// alias changes between two names of a link's host.
func (p *play) alias(l *link) string {
	host, port, _ := strings.Cut(p.spell(l.addr), ":")
	if host == "localhost" {
		return "127.0.0.1:" + port
	}
	return "localhost:" + port
}

func (p *play) otherPort(l *link) string { return l.listen(p.trial) }

// tableLinks returns the links of the targets in PostgreSQL.
func (p *play) tableLinks() (links []*link) {
	for i, kind := range p.targets {
		if systemOf(kind) == "table" {
			links = append(links, p.outputs[i].link)
		}
	}
	return links
}

func (p *play) changeSourceAddress(next func(*link) string) {
	p.changeAddresses(next, p.input.link)
	p.model.Respell(p.source != "http")
}

func (p *play) changeTargetAddress(next func(*link) string) {
	p.changeAddresses(next, p.tableLinks()...)
	p.model.Respell(true)
}

// changeAddresses gives servers other addresses. A cursor job may have an unfinished run then.
func (p *play) changeAddresses(next func(*link) string, links ...*link) {
	if p.running || p.continuous() || !p.unfinished {
		p.finish()
	}
	for _, l := range links {
		p.spellings[l.addr] = next(l)
		p.Logf("%s is now called %s", l.addr, p.spellings[l.addr])
	}
	p.host.edit()
}

// useNewTarget points the job at another database, which is as the first one was before the job.
func (p *play) useNewTarget() {
	p.finish()
	p.useWarehouse(p.createDatabase(""))
	p.install()
	p.noteTargets()
}

// moveTarget points the job at a copy of its database.
func (p *play) moveTarget() {
	p.finish()
	p.useWarehouse(p.dump())
	p.noteTargets()
	p.model.Respell(true)
}

// reinstallTarget replaces the database by a new one with the same name.
func (p *play) reinstallTarget() {
	p.finish()
	p.replaceWarehouse(p.createDatabase(""))
	p.install()
	p.noteTargets()
}

// restoreTarget puts back a dump of the database that lacks the last delivery.
func (p *play) restoreTarget() {
	p.finish()
	dump := p.dump()
	p.write(nil, p.newItems(batchRows))
	p.complete = false
	p.finish()
	p.replaceWarehouse(dump)
	p.noteTargets()
}

// dump returns the name of a copy of the targets' database.
func (p *play) dump() (name string) {
	p.warehouse.disconnected(p.warehouse.name, func() { name = p.createDatabase(p.warehouse.name) })
	return name
}

func (p *play) useWarehouse(name string) {
	p.warehouse.disconnected(name, func() {})
	p.spellings[p.warehouseName()] = name
	p.host.edit()
}

func (p *play) replaceWarehouse(by string) {
	name := p.warehouse.name
	p.warehouse.disconnected(name, func() {
		p.dropDatabase(name)
		p.check(p.administer(fmt.Sprintf("ALTER DATABASE %s RENAME TO %s", by, name)))
	})
}

func (p *play) install() {
	for _, statement := range p.installation {
		p.warehouse.sql("%s", statement)
	}
}

// emptyTables deletes the rows of the targets that append in PostgreSQL, as a user does before starting over.
func (p *play) emptyTables() {
	for i, kind := range p.targets {
		if kind == "table-append" {
			p.outputs[i].remove(0, math.MaxInt)
		}
	}
	p.noteTargets()
}

// noteTargets tells the model that the user has changed the targets.
func (p *play) noteTargets() {
	p.leg.After = p.readTargets()
	p.model.ReplaceTargets(p.leg.After)
}

// rename gives the job another name. A saved job is removed under its old one.
func (p *play) rename() {
	p.finish()
	if p.starter == "saved" {
		p.check(p.host.jobs("remove", p.jobName))
		p.cluster.saved = false
	}
	p.jobName += "x"
	p.model.Respell(true)
}

// useSecondState starts the job with another state directory, as from another machine. A mirror stays there. The user of a cursor
// returns to the first one after that start.
func (p *play) useSecondState() {
	p.finish()
	if p.meets(targetEvents...) && p.tableTargets() < len(p.targets) { // only a record in a table protects the other targets
		p.beginDay()
		p.finish()
	}
	first := p.stateName
	p.stateName = fmt.Sprint("state-", p.revision)
	p.connected = nil
	if p.mode != model.Incremental {
		p.model.LoseState()
		return
	}
	p.model.ChangeState()
	p.write(nil, p.newItems(batchRows))
	p.visiting = true
	p.start()
	p.await()
	p.visiting = false
	p.stateName, p.connected = first, nil
	if p.complete { // the first state does not know that run
		p.model.ChangeState()
	}
	p.complete = false
	p.finish()
}

// backfillAgain lets the next backfill begin with the first day.
func (p *play) backfillAgain() {
	p.finish()
	p.cluster.nextPeriod = 0
	p.model.LoadAgain()
}
