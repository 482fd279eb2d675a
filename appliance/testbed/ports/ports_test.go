package ports

import (
	"fmt"
	"net"
	"os/exec"
	"slices"
	"sync"
	"testing"
)

func TestNoPortIsGivenTwice(t *testing.T) {
	t.Parallel()
	var all []int
	for range 200 {
		ports, err := Free(3)
		if err != nil {
			t.Fatal(err)
		}
		if ports[2] != ports[0]+2 {
			t.Errorf("%d are not in a row", ports)
		}
		all = append(all, ports...)
	}
	slices.Sort(all)
	if n := len(slices.Compact(all)); n != 600 {
		t.Errorf("of 600 ports %d differ", n)
	}
}

func TestAPortInUseIsPassedOver(t *testing.T) {
	t.Parallel()
	ports, err := Free(1)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", ports[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if all, err := probeRange(ports[0]-1, 3); err == nil {
		t.Errorf("%d are said to be free", all)
	}
}

// A child process has copies of its parent's sockets between fork and exec, so a listener can outlive Close.
func TestAPortIsFreeWhileProcessesStart(t *testing.T) {
	var starters sync.WaitGroup
	t.Cleanup(starters.Wait)
	for range 4 {
		starters.Go(func() {
			for t.Context().Err() == nil {
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	for range 400 {
		ports, err := Free(1)
		if err != nil {
			t.Fatal(err)
		}
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", ports[0]))
		if err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAClosedPortRefusesClientsAndServers(t *testing.T) {
	t.Parallel()
	address := Closed(t)
	if conn, err := net.Dial("tcp", address); err == nil {
		conn.Close()
		t.Error("a client has connected")
	}
	if l, err := net.Listen("tcp", address); err == nil {
		l.Close()
		t.Error("a server has got the port")
	}
}
