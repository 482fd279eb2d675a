package rest

import "cmp"

// HTTPService describes the HTTP port of a node.
type HTTPService struct {
	Enabled     bool
	HTTPS       bool // on the same port
	ClientCerts bool // clients must show a certificate
	Login       bool // every request needs a login
	Port        int  // as configured; Config.HTTPPort is the one in use
	Dynamic     bool // the first free one from Port on
	Range       int  // how many ports that may be
}

type httpStatus struct {
	HTTP            bool   `json:"httpEnabled"`
	HTTPS           bool   `json:"httpsEnabled"`
	Dynamic         bool   `json:"dynamicPortEnabled"`
	BasicAuth       bool   `json:"basicAuthEnabled"`
	MutualTLS       bool   `json:"mutualTlsEnabled"`
	ConfiguredHTTP  int    `json:"configuredHttpPort"`
	ConfiguredHTTPS int    `json:"configuredHttpsPort"`
	HTTPPort        int    `json:"httpPort"`
	HTTPSPort       int    `json:"httpsPort"`
	Range           int    `json:"portRange"`
	ContextPath     string `json:"contextPath"`
}

// HTTPStatus shows on which ports this node serves HTTP and HTTPS. Both are the same port.
func (a *API) HTTPStatus(c *Call) error {
	s := a.cfg.Service
	used := cmp.Or(a.cfg.HTTPPort, a.cfg.Service.Port)
	return c.json(httpStatus{HTTP: s.Enabled, HTTPS: s.Enabled && s.HTTPS, Dynamic: s.Dynamic, BasicAuth: s.Login, MutualTLS: s.HTTPS && s.ClientCerts,
		ConfiguredHTTP: s.Port, ConfiguredHTTPS: s.Port, HTTPPort: used, HTTPSPort: used, Range: s.Range, ContextPath: cmp.Or(a.cfg.ContextPath, "/")})
}
