package mux

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"

	"seikan/engine/foundation/retry"
)

func (p *Mux) bind(ctx context.Context) error {
	last := p.cfg.Port
	if p.cfg.AutoIncrement && p.cfg.Port != 0 {
		last = min(p.cfg.Port+p.cfg.Count-1, 65535)
	}
	var err error
	for number := p.cfg.Port; number <= last; number++ {
		if err = p.bindTo(ctx, number); err == nil {
			p.incremented = number != p.cfg.Port
			return nil
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			return err
		}
	}
	if last != p.cfg.Port {
		return fmt.Errorf("ports %d to %d are all in use: %w; set network.port.port in hazelcast.yaml to a free one", p.cfg.Port, last, err)
	}
	return fmt.Errorf("%w; stop the program that uses it, or set network.port.port or network.port.auto-increment: true in hazelcast.yaml", err)
}

func (p *Mux) bindTo(ctx context.Context, number int) error {
	var lc net.ListenConfig
	policy := retry.Policy{Attempts: 10} // a port that is free for TCP may be in use for UDP
	return policy.While(ctx, func() (bool, error) {
		tcp, err := lc.Listen(ctx, "tcp", net.JoinHostPort(p.cfg.Host, strconv.Itoa(number)))
		if err != nil {
			return false, err
		}
		got := tcp.Addr().(*net.TCPAddr).Port
		udp, err := lc.ListenPacket(ctx, "udp", net.JoinHostPort(p.cfg.Host, strconv.Itoa(got)))
		if err != nil {
			_ = tcp.Close()
			return number == 0 && errors.Is(err, syscall.EADDRINUSE), err
		}
		_ = udp.(*net.UDPConn).SetReadBuffer(1 << 20) // for bursts of gossip; a smaller buffer works, too
		p.tcp, p.udp = tcp, udp
		return false, nil
	})
}
