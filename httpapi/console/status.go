package console

import (
	"net/http"
	"slices"

	"github.com/futago/futago/internal/event/dropped"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// statusBody is the state of the cluster.
type statusBody struct {
	futago.ClusterStatus
	Self    futago.MemberID
	Problem string // why there is no status
	// Standby is set when another manager leads; LeaderURL is where.
	Standby   bool
	LeaderURL string
	PeerURL   string // the other manager's console
	Cards     []card
}

// card is one manager.
type card struct {
	futago.MemberStatus
	Leads bool
	Self  bool
	Lost  uint64 // traps that it could not keep
	// Work is its maintenance; nil when there is none.
	Work *futago.Maintenance
}

// Missed says that it should be there and is not.
func (c card) Missed() bool { return !c.Reachable && c.Work == nil }

// Word is the role for people.
func (c card) Word() string {
	switch c.Role {
	case "":
		return "unknown"
	case "follower":
		return "standby"
	}
	return c.Role
}

// Single reports whether the cluster was set up on one host, which is a normal way to run.
func (s statusBody) Single() bool {
	return clusterfact.First(&s.ClusterStatus, clusterfact.SingleHost) != nil
}

// Badge is the redundancy for people.
func (s statusBody) Badge() string {
	if s.Single() && s.Redundancy == futago.RedundancyNoSpare {
		return "One host"
	}
	return string(s.Redundancy)
}

// Meaning says what the redundancy word means.
func (s statusBody) Meaning() string {
	switch s.Redundancy {
	case futago.RedundancyFull:
		if len(s.UntestedFenceDevices) > 0 {
			return "Either manager may fail, if the untested fence devices work."
		}
		return "Redundant: the cluster survives any one failure."
	case futago.RedundancySurvivesOne:
		return "A part is missing, but the service would survive one more failure."
	case futago.RedundancyNoSpare:
		if s.Single() {
			return "Futago runs on this host alone, and stops if it fails."
		}
		return "The service is running. The next failure can stop it."
	case futago.RedundancyStoppedSafe:
		return "This manager sees no leader. Unless the other manager leads, nothing is written. Incoming events wait on disk."
	}
	return ""
}

// Class is the redundancy word as a CSS class.
func (s statusBody) Class() string {
	switch s.Redundancy {
	case futago.RedundancyFull:
		return "good"
	case futago.RedundancySurvivesOne:
		return "fair"
	case futago.RedundancyNoSpare:
		if s.Single() && len(s.Found()) == 0 {
			return "busy"
		}
		return "poor"
	default:
		return "bad"
	}
}

func (c *console) statusOf(r *http.Request) statusBody {
	self := c.o.Services.Cluster.Member()
	st, err := c.status.get(r.Context())
	b := statusBody{ClusterStatus: st, Self: self}
	if err != nil {
		c.log.Debug("no status", "err", err)
		b.Problem = asError(err).Message
		b.Redundancy = futago.RedundancyStoppedSafe
	}
	leader, address := c.o.Services.Cluster.Leader()
	if leader != "" && leader != self {
		b.Standby = true
		if address != "" {
			b.LeaderURL = "https://" + address + "/"
		}
	}
	for _, m := range st.Members {
		if m.Member == self.Peer() && m.Address != "" {
			b.PeerURL = "https://" + m.Address + "/"
		}
		k := card{MemberStatus: m, Leads: m.Member == st.Leader, Self: m.Member == self, Lost: dropped.By(&m.Local).Total()}
		if work, planned := st.InMaintenance(m.Member); planned {
			k.Work = &work
		}
		exists := m.Member == self || !b.Single()
		if m.Member != futago.MemberW && exists {
			b.Cards = append(b.Cards, k)
		}
	}
	return b
}

// Found returns the findings as facts. That of a single host has its own place on the page.
func (b statusBody) Found() []*futago.Fact {
	return slices.DeleteFunc(slices.Clone(clusterfact.Of(&b.ClusterStatus)), func(f *futago.Fact) bool { return fact.Is(f, clusterfact.SingleHost) })
}

// Advised returns the advice as facts.
func (b statusBody) Advised() []*futago.Fact { return clusterfact.AdviceOf(&b.ClusterStatus) }
