package integration_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
)

// Two agents claim one node. Both are reported by name, and each run starts on one of them
// alone. The audit sees it when the rule is missing that grants a start only once.
func TestControl_MissingGrantRule_IsSeen(t *testing.T) {
	t.Parallel()
	for _, off := range []string{"", "StartGrantAll"} {
		t.Run("off="+off, func(t *testing.T) {
			t.Parallel()
			o := rig.Options{Binary: rig.Binary(t, "unsaferules")}
			if off != "" {
				o.Env = []string{rulesOff + "=" + off}
			}
			f := newFleet(t, o, "e1", "e2")
			f.node(futago.Node{ID: "X"})
			for _, h := range []string{"e1", "e2"} {
				f.Enrol(h, func(c *config.Agent) { c.Facilities, c.Hold = []futago.FacilityID{"X"}, futago.Duration(time.Second) }, "X")
				f.start(h)
			}
			f.require(time.Minute, "a word on the two agents", func() error {
				for h, other := range map[string]string{"e1": "e2", "e2": "e1"} {
					if a := f.agents()[h]; !strings.Contains(a.Problem, "agent "+other+" serves X, too") {
						return fmt.Errorf("%s serves %v: %q", h, a.Serves, a.Problem)
					}
				}
				return nil
			})
			unit := futago.JobUnit{Job: futago.Job{ID: "many"}}
			for i := range 20 {
				unit.Jobs = append(unit.Jobs, futago.Job{ID: futago.JobID(fmt.Sprint("j", i)), On: "X", Run: &futago.JobCommand{Command: counted + done}})
			}
			f.ended(f.begin(unit), time.Minute)
			err := f.audit()
			if off == "" && err != nil || off != "" && !errors.Is(err, errAudit) {
				t.Errorf("with %q out of force: %v", off, err)
			}
		})
	}
}
