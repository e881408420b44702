package monitors

import (
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

// withholdSecrets masks the secrets of the network checks in the plan of an agent that refuses those checks.
// It still gets the checks, so that their results say why it refuses them.
func (e *Engine) withholdSecrets(plan *monitoring.Plan) error {
	refuses := func(node futago.FacilityID) bool { return !e.o.Agents.Presence(node).Relays }
	if len(plan.Relayed) == 0 || !slices.ContainsFunc(plan.Nodes, refuses) {
		return nil
	}
	for i := range plan.Relayed {
		a := &plan.Relayed[i]
		doc, err := json.Marshal(a.Check)
		if err != nil {
			return err
		}
		a.Check = monitoring.Check{} // its pointers are those of the leader's own copy
		if err := json.Unmarshal(doc, &a.Check); err != nil {
			return err
		}
		resource.Mask(&a.Check)
		if doc, err = json.Marshal(a.Check); err != nil {
			return err
		}
		a.Target = new(*a.Target)
		a.Target.Secrets, a.Target.CheckBytes = nil, len(doc)
	}
	plan.Revision += monitoring.WithoutSecrets
	return nil
}
