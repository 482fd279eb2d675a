package node

import (
	"context"
	"fmt"
	"net"
	"strconv"

	"seikan/web/postgres"
)

// servePostgres opens the port for PostgreSQL clients, if there is one, until ctx ends.
func (s *Server) servePostgres(ctx context.Context) error {
	port := s.Config.SQL.PostgresPort
	if port == 0 {
		return nil
	}
	host := s.Config.HTTP.BindAddress
	if host == "" {
		host = s.network.BindHost
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return fmt.Errorf("open the port for PostgreSQL clients: %w; stop the program that uses it, or set another seatunnel.seikan.sql.postgres-port", err)
	}
	server := postgres.New(postgres.Config{Queries: s.sql, Accounts: s.http.accounts, TLS: s.http.currentTLS, Log: s.Log,
		SeesAllRows: s.jobs.SeesAllRows})
	s.serving.Go(func() {
		if err := server.Serve(ctx, l); err != nil {
			s.Log.Warn("the port for PostgreSQL clients was closed", "error", err)
		}
	})
	return nil
}
