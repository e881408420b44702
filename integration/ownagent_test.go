package integration_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/futago"
)

// An agent on the leader's host reports the floating address, and connects from it.
func TestNodeOfTheLeadersHostHasItsOwnAddress(t *testing.T) {
	t.Parallel()
	for name, byRule := range map[string]bool{"template": false, "rule": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, rig.Options{Floating: floating})
			leader, file := s.Leader(), s.Scratch("own-agent.toml")
			c := s.Client(leader)
			defer c.Close()
			if byRule {
				rules := futago.Registration{Rules: []futago.RegistrationRule{{Subnet: netip.MustParsePrefix("0.0.0.0/0")}}}
				s.must(c.Do(t.Context(), http.MethodPut, "/api/v1/settings/registration", "rules", rules, nil))
			}
			s.must(os.WriteFile(file, fmt.Appendf(nil, "data_dir = %q\nhost_name = \"own\"\n", s.Scratch("own-agent")), 0o600))
			command := func(args ...string) lab.Proc { return lab.Proc{Path: rig.Binary(t), Args: args} }
			host := s.Lab.Host(leader)
			_, err := host.Run(t.Context(), command("agent", "enrol", "--config", file, "--name", "own", s.AgentToken()))
			s.must(err)
			_, err = host.Start(t.Context(), command("agent", "run", "--config", file))
			s.must(err)

			var node futago.Node
			s.Await(time.Minute, "a node for the agent", func() (err error) {
				if !byRule {
					_, err = host.Run(t.Context(), command("monitor", "add", "linux-host", "own", "--dir", s.Path(leader)))
				}
				return errors.Join(err, c.Get(t.Context(), "/api/v1/nodes/own", nil, &node))
			})
			if want := []netip.Addr{s.Lab.Addr(leader)}; !slices.Equal(node.Addresses, want) {
				t.Errorf("the node has the addresses %v, want %v", node.Addresses, want)
			}
		})
	}
}
