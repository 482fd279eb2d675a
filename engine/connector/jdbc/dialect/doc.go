// Package dialect defines what the Jdbc connector needs from a database, with ANSI defaults and the helpers that dialects share.
//
// Start with Dialect in dialect.go, which every database implements. Traits has its constant facts. Behavior that only some
// databases have is in optional interfaces, which Resolve finds once, and callers read from Abilities.
//
// The package must never import a dialect, the source or the sink, which all import it.
package dialect
