package lbtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/moby/ipvs"
	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/test/tier"
)

var rounds = flag.Int("rounds", 0, "how often TestRemovalTime kills the real server")

const keepalivedConf = `
virtual_server 10.77.0.100 80 {
	delay_loop 1
	protocol TCP
	lvs_sched wlc
	lvs_method DR
	real_server 10.77.0.13 80 {
		TCP_CHECK {
			retry 0
		}
	}
}
`

// TestRemovalTime measures how long a killed real server stays in three tables at once.
func TestRemovalTime(t *testing.T) {
	n, _ := strconv.Atoi(os.Getenv("ROUNDS_INSIDE"))
	n = max(n, *rounds)
	if n == 0 {
		tier.Elsewhere(t, "make bench-lb")
	}
	if outside(t, []string{fmt.Sprint("ROUNDS_INSIDE=", n)}, "keepalived") {
		return
	}
	s := newSite(t)
	s.must(os.WriteFile(s.Scratch("keepalived.conf"), []byte(keepalivedConf), 0o600))
	_, err := s.Lab.Host("d").Start(t.Context(), lab.Proc{Path: "keepalived", Args: []string{"--dont-fork", "--log-console", "--check", "--use-file", s.Scratch("keepalived.conf")}})
	s.must(err)
	s.define(`
name: web
resources:
- {name: check, virtual_service: {address: 10.77.0.100, port: 80, real_servers: [{address: 10.77.0.13}], check: {type: tcp}}}
- {name: agent, virtual_service: {address: 10.77.0.100, port: 82, real_servers: [{address: 10.77.0.13}], check: {type: tcp, process: serve-r1}}}
`)
	names := []string{"keepalived, 1 s check", "Futago, 1 s check", "Futago, exit reported by the agent"}
	listed := []func() bool{s.lists("d", 80), s.lists("a", 80), s.lists("a", 82)}
	times := make([][]time.Duration, len(listed))
	for range n {
		s.Await(patience, "the server in all tables", func() error {
			if i := slices.IndexFunc(listed, func(f func() bool) bool { return !f() }); i >= 0 {
				return fmt.Errorf("not in that of %s", names[i])
			}
			return nil
		})
		// The agent needs up to 2 s to find the process. The rest makes the phase of the checks random.
		time.Sleep(2*time.Second + rand.N(time.Second))
		killed, took := time.Now(), make([]time.Duration, len(listed))
		s.must(s.servers["r1"].Kill9())
		for ; slices.Contains(took, 0); time.Sleep(4 * time.Millisecond) {
			if time.Since(killed) > patience {
				t.Fatalf("the server stays in a table: %v", took)
			}
			for i, f := range listed {
				if took[i] == 0 && !f() {
					took[i] = time.Since(killed)
					times[i] = append(times[i], took[i])
				}
			}
		}
		s.startServer("r1")
	}
	for i, list := range times {
		var sum time.Duration
		for _, d := range list {
			sum += d
		}
		slices.Sort(list)
		t.Logf("%-36s mean %4d ms, median %4d ms, maximum %4d ms", names[i], sum.Milliseconds()/int64(n), list[n/2].Milliseconds(), list[n-1].Milliseconds())
	}
}

// lists returns a function that reports whether a host's service has a server with a weight.
func (s *site) lists(host string, port uint16) func() bool {
	var h *ipvs.Handle
	s.must(s.Lab.Host(host).Do(func() (err error) {
		h, err = ipvs.New("")
		return err
	}))
	s.t.Cleanup(h.Close)
	service := &ipvs.Service{Address: net.IPv4(10, 77, 0, 100), Port: port, Protocol: unix.IPPROTO_TCP, AddressFamily: unix.AF_INET}
	return func() bool {
		servers, _ := h.GetDestinations(service) // none before the service exists
		return len(servers) > 0 && servers[0].Weight > 0
	}
}
