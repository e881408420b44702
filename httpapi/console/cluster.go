package console

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"strconv"
	"unicode/utf8"

	"github.com/futago/futago/internal/cluster/enrol"
	"github.com/futago/futago/internal/futago"
)

const (
	shownSwitches = 20
	maxReason     = 200 // characters, as in the REST API
)

type clusterBody struct {
	Status   statusBody
	Forecast futago.Forecast
	Switches []futago.Switch
	// NoForecast and NoSwitches say why a section is missing.
	NoForecast, NoSwitches *futago.Error
	// Before is the cursor of this page of switches, and Older that of the next.
	Before, Older uint64
	// Fingerprint is that of the cluster's CA, which a joining host asks to compare.
	Fingerprint string
}

// clusterPage never fails, because it is needed most when the database or the leader is missing.
func (c *console) clusterPage(w http.ResponseWriter, r *http.Request, who Caller) error {
	var b clusterBody
	b.Fingerprint = c.fingerprint()
	var err error
	wants := func(name string) bool { return r.Header.Get(partHeader) == "" || r.Header.Get(partHeader) == name }
	if r.Header.Get(partHeader) == "" { // it may follow a change that the other manager has handled
		c.catchesUp(r.Context())
		c.status.expire()
		c.forecast.expire()
	}
	if wants("controls") {
		b.Status = c.statusOf(r)
	}
	if wants("what-if") {
		if b.Forecast, err = c.forecast.get(r.Context()); err != nil {
			b.NoForecast = asError(err)
		}
	}
	if wants("history") {
		b.Before, _ = strconv.ParseUint(r.URL.Query().Get("before"), 10, 64) // else the first page
		if b.Switches, err = c.o.Services.Cluster.Switches(r.Context(), b.Before, shownSwitches+1); err != nil {
			b.NoSwitches = asError(err)
		}
		if len(b.Switches) > shownSwitches {
			b.Switches, b.Older = b.Switches[:shownSwitches], b.Switches[shownSwitches-1].Term
		}
	}
	return c.show(w, r, "cluster", page{Name: string(b.Status.Redundancy), Nav: "/cluster", Caller: who, Body: b})
}

// clusterLine is the summary at the top of every page.
func (c *console) clusterLine(w http.ResponseWriter, r *http.Request, _ Caller) error {
	c.write(w, http.StatusOK, templatesOf("cluster"), "cluster-line", c.statusOf(r))
	return nil
}

func (c *console) operateCluster(w http.ResponseWriter, r *http.Request, _ Caller) error {
	if err := readForm(w, r, maxForm); err != nil {
		return err
	}
	f := r.PostForm
	by, err := c.o.Actor(r, f.Get("key"), futago.RoleAdmin)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), changeLimit)
	defer cancel()
	cluster := c.o.Services.Cluster
	switch member, verb := futago.MemberID(f.Get("host")), f.Get("verb"); {
	case member != futago.MemberA && member != futago.MemberB:
		err = errNoAction()
	case verb == "switch":
		_, err = cluster.SwitchLeader(ctx, by, member)
	case verb == "end-maintenance":
		err = cluster.EndMaintenance(ctx, by, member)
	case verb == "maintenance":
		var length futago.Duration
		reason := typed(f.Get("reason"))
		if length.UnmarshalText([]byte(typed(f.Get("for")))) != nil || length <= 0 {
			return futago.Errorf(futago.CodeInvalid, "%.64q is not a valid duration", f.Get("for")).WithAction("write it like 30m or 2h")
		}
		if utf8.RuneCountInString(reason) > maxReason {
			return futago.Errorf(futago.CodeInvalid, "the reason is longer than %d characters", maxReason)
		}
		_, err = cluster.PutMaintenance(ctx, by, futago.Maintenance{Member: member, Until: c.o.Now().Add(length.D()), Reason: reason}, f.Has("force"))
	default:
		err = errNoAction()
	}
	if err != nil {
		return err
	}
	c.status.expire()
	c.forecast.expire()
	http.Redirect(w, r, "/cluster", http.StatusSeeOther)
	return nil
}

func errNoAction() error {
	return futago.Errorf(futago.CodeInvalid, "the form has no valid action").WithAction("go back and press one of its buttons")
}

// diagram is the three votes and their links, as this manager sees them.
type diagram struct {
	Links   []diagramLink
	Members []diagramMember
}

type diagramLink struct{ Path, Look string }

type diagramMember struct {
	State
	X, Y          int
	Name, Address string
}

// Diagram draws the link between the other manager and the third vote as unknown.
func (s statusBody) Diagram() (d diagram) {
	if s.Single() {
		return d
	}
	look := map[bool]string{true: "good", false: "bad"}
	third := diagramMember{State: State{"reachable", "good"}, X: 130, Y: 112, Name: "Third vote", Address: s.ThirdVote.Kind}
	if !s.ThirdVote.Reachable {
		third.State = State{"unreachable", "bad"}
	}
	for _, k := range s.Cards {
		m := diagramMember{State: k.Is(), X: 2, Y: 2, Name: "Manager " + string(k.Member), Address: k.Address}
		toThird := diagramLink{"M92 66L175 112", "dim"}
		if k.Member == futago.MemberB {
			m.X, toThird.Path = 258, "M348 66L265 112"
		}
		if k.Self {
			toThird.Look = third.Look
		} else {
			d.Links = append(d.Links, diagramLink{"M182 34H258", look[k.Reachable]})
			if !k.Reachable && !k.Missed() {
				d.Links[len(d.Links)-1].Look = "dim"
			}
		}
		d.Links, d.Members = append(d.Links, toThird), append(d.Members, m)
	}
	if d.Members != nil {
		d.Members = append(d.Members, third)
	}
	return d
}

// Is summarises a manager's role and health.
func (c card) Is() State {
	switch {
	case c.Missed():
		return State{"unreachable", "bad"}
	case c.Leads:
		return State{"leader", "good"}
	case c.Work != nil:
		return State{"maintenance", "fair"}
	case c.Local.State != "running":
		return State{c.Local.State, "bad"}
	}
	return State{c.Word(), "busy"}
}

// serviceAfter summarises what a fault would do to the service.
func serviceAfter(o futago.Outcome) State {
	switch o.Service {
	case futago.ServiceGoesOn:
		return State{o.String(), "good"}
	case futago.ServicePauses:
		return State{"stops until the process restarts", "poor"}
	default:
		return State{"stops", "bad"}
	}
}

// causeOf explains why leadership moved.
func causeOf(s futago.Switch) string {
	if text, known := map[futago.Cause]string{
		futago.CausePlanned: "planned switchover",
		futago.CauseHealth:  "health check failed",
		futago.CauseDied:    "process exited",
		futago.CauseHung:    "process hung",
		futago.CauseSilent:  "heartbeat timed out",
		futago.CauseStarted: "cluster started",
		futago.CauseStepped: "leader stepped down",

		futago.CauseRestarted: "leader restarted",
	}[s.Cause]; known {
		return text
	}
	return string(s.Cause)
}

// measured formats the sum of the durations that are known. One that was measured across
// two clocks can be negative, and counts as unknown.
func measured(parts ...futago.Duration) string {
	var sum futago.Duration
	for _, d := range parts {
		sum += max(d, 0)
	}
	if sum == 0 {
		return "–"
	}
	return span(sum.D())
}

func (c *console) fingerprint() string {
	block, _ := pem.Decode(c.o.Services.Agents.ClusterCA())
	if block == nil {
		return ""
	}
	ca, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	return enrol.Pin(ca)
}
