package monitors

import (
	"encoding/json"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// Below cluster version 5, a stored memory is only the list of used items.

func (m memory) belowV5() memory { return memory{Memory: monitoring.Memory{Used: m.Used}} }

func encodeUsed(keys []string) []byte {
	if len(keys) == 0 {
		return nil
	}
	value, _ := json.Marshal(keys) // strings always encode
	return value
}

func decodeUsed(value []byte) (m memory) {
	_ = json.Unmarshal(value, &m.Used) // the next result replaces a damaged one
	return m
}

// dividesAlerts reports whether the cluster can store an alert's concern. Once it could, it always can. The caller holds mu.
func (e *Engine) dividesAlerts() bool {
	if !e.divides {
		replica, err := e.env.Replica()
		e.divides = err == nil && replica.Machine.Version() >= clusterversion.V7
	}
	return e.divides
}

// fromOlderAgent reports whether a result is what an agent before 0.7.0 says of a check that it does not know.
// Its outbox outlasts an upgrade, so the version of the connected agent does not tell.
func fromOlderAgent(r monitoring.Result) bool {
	return len(r) == 1 && r[0].Outcome == monitoring.NoData && r[0].Message == "the agent does not know this check; upgrade it"
}

// ofOlderAgent explains why an agent before 0.7.0 has no data for the journal, which it takes for a file without a path.
func (e *Engine) ofOlderAgent(in *instance, r monitoring.Result) monitoring.Result {
	if in.policy.Log.ReadsJournal() && len(r) == 1 && r[0].Outcome == monitoring.NoData {
		if p := e.o.Agents.Presence(in.node); p.Connected && !p.Surveys {
			return monitoring.Unknown("the agent does not know this check; upgrade it")
		}
	}
	return r
}
