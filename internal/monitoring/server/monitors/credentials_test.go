package monitors_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimRelayGetsOnlyNeededCredentials(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		b := newBranch(s, "r1")
		expect := func(want string) {
			s.Helper()
			b.run(3)
			doc, err := json.Marshal(b.agents["r1"].plan)
			s.Must(err)
			if got := slices.Sorted(slices.Values(regexp.MustCompile(`"pw-\w+`).FindAllString(string(doc), -1))); strings.ReplaceAll(strings.Join(got, ""), `"pw-`, " ") != want {
				s.Errorf("the relay has %v, want%s", got, want)
			}
		}
		s.Set(monitoring.Credentials, `{"name":"top","snmp":{"community":"pw-top"},"sql":{"user":"u","password":"pw-any"}}`)
		s.Set(monitoring.Credentials, `{"name":"deep","snmp":{"community":"pw-deep"},"sql":{"driver":"mysql","user":"u","password":"pw-mysql"}}`)
		s.Edit(func(e *node.Edit) error {
			return e.Import(futago.Repository{Nodes: []futago.Node{{ID: "db", Via: "r1"}}, Scopes: []futago.Scope{
				{ID: "A", Credentials: []string{"top"}}, {ID: "B", Parent: "A", Credentials: []string{"deep"}, Nodes: []futago.FacilityID{"db", "h00"}},
			}}, false)
		})
		expect("")
		s.Set(monitoring.Monitors, `{"name":"sql","on":"db","sql":{"driver":"postgres"}}`)
		expect(" any")
		s.Set(monitoring.Monitors, `{"name":"ports","on":"B","snmp":{"table":"interfaces"}}`) // h00 has its own community
		expect(" any deep")
		s.Set(monitoring.Credentials, `{"name":"deep","snmp":{"community":"pw-new"}}`)
		expect(" any new")
		s.Edit(func(e *node.Edit) error {
			return e.PutNode(futago.Node{ID: "db", Via: "r1", Credentials: []string{"late"}})
		})
		expect("")
		s.Set(monitoring.Credentials, `{"name":"late","snmp":{"community":"pw-late"}}`)
		expect(" any late")
	})
}
