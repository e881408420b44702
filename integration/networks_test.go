package integration_test

import (
	"net"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// A network between the managers that fails costs no election and no write while
// there is another one.
func TestFault_OneOfTwoNetworksCut(t *testing.T) {
	t.Parallel()
	// The lab gives addresses by the order of the hosts, on both networks alike.
	other := map[string]string{"a": "10.78.0.11", "b": "10.78.0.10"}
	s := newSite(t, rig.Options{
		Lab: lab.Config{Second: []string{"a", "b"}},
		Configure: func(host string, c *config.Config) {
			if peer, ok := other[host]; ok {
				c.Controller.Peers = []string{
					net.JoinHostPort("10.77"+peer[len("10.78"):], "7704"), net.JoinHostPort(peer, "7704"),
				}
			}
		},
	})
	leader := s.leads()
	r := s.reign(leader)
	s.writes(leader)
	s.must(s.Lab.On("eth0").Cut("a", "b"))
	var value string
	paced(t.Context(), 20, 100*time.Millisecond, func(int) {
		value = s.writes(leader)
		s.only(peer(leader), s.send(), "a", "b")
	})
	s.word(leader, futago.RedundancyFull, "one network path between the hosts is down")
	r.goesOn(0)
	s.must(s.Lab.On("eth0").Heal("a", "b"))
	s.must(s.Lab.On("eth1").Cut("a", "b"))
	paced(t.Context(), 10, 100*time.Millisecond, func(int) { value = s.writes(leader) })
	r.goesOn(0)
	s.must(s.Lab.On("eth1").Heal("a", "b"))
	s.AwaitFull(20 * time.Second)
	s.holds(leader, value)
	s.same()
}
