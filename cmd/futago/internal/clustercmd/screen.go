package clustercmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/event/dropped"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/selfcheck"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/text/aligned"
)

// survives says what each redundancy word means.
var survives = map[futago.Redundancy]string{
	futago.RedundancyFull:        "redundant; it survives any one failure",
	futago.RedundancySurvivesOne: "the service is running, but a part needs attention or is catching up",
	futago.RedundancyNoSpare:     "the service is running, and the next failure can stop it",
	futago.RedundancyStoppedSafe: "nothing can be changed until a member returns; incoming events wait on disk",
}

// onOneHost reports whether the cluster was set up on one host, which is a normal way to run.
func onOneHost(s *futago.ClusterStatus) bool {
	return clusterfact.First(s, clusterfact.SingleHost) != nil
}

// faults returns the findings that call for action.
func faults(s *futago.ClusterStatus) (list []string) {
	for i, f := range clusterfact.Of(s) {
		if !fact.Is(f, clusterfact.SingleHost) {
			list = append(list, s.Findings[i])
		}
	}
	return list
}

// headline says where the fault lies, if that is known, and what the redundancy word means.
func headline(s *futago.ClusterStatus) string {
	meaning, cause := survives[s.Redundancy], clusterfact.Diagnosis(s)
	if onOneHost(s) && s.Redundancy == futago.RedundancyNoSpare {
		meaning = "running on one host, with no redundancy"
	}
	if cause == nil {
		return meaning
	}
	peerMayServe := clusterfact.First(s, clusterfact.ContinuedAlone, clusterfact.OutOfReach) != nil
	if s.Redundancy == futago.RedundancyStoppedSafe && peerMayServe {
		meaning = "this manager only spools traps"
	}
	return cli.Printable(fact.Statement(cause)) + "; " + meaning
}

// onlyFenceDevices reports whether every finding is about a fence device, which recover cannot repair.
func onlyFenceDevices(findings []*futago.Fact) bool {
	return len(findings) > 0 && !slices.ContainsFunc(findings, func(f *futago.Fact) bool {
		return fact.Find(f, clusterfact.FenceMissing, clusterfact.FenceUnchecked, clusterfact.FenceFailing, clusterfact.FenceUntested) == nil
	})
}

// repairAdvice is the next step after the findings, if they need one.
func repairAdvice(s *futago.ClusterStatus) string {
	findings := clusterfact.Of(s)
	nothingToRepair := s.Redundancy == futago.RedundancyFull || announced(s)
	beyondRecover := clusterfact.First(s, clusterfact.NotJoined, clusterfact.SingleHost) != nil || onlyFenceDevices(findings)
	if nothingToRepair || beyondRecover {
		return ""
	}
	if slices.ContainsFunc(s.Members, starting) {
		return "Wait for it to start. If it does not, see journalctl -u futago on its host."
	}
	for _, m := range s.Members {
		if m.Member == s.ReportedBy && m.Local.State != "running" {
			return recoverAdvice
		}
	}
	if clusterfact.Sick(s) != nil || clusterfact.First(s, clusterfact.Fencing, clusterfact.FencingFails, clusterfact.ManagersApart, clusterfact.ContinuedAlone) != nil {
		return "" // its own advice is complete
	}
	peer := s.ReportedBy.Peer()
	for _, f := range findings {
		switch {
		case fact.Is(f, clusterfact.ManagerSilent) && fact.Arg(f, "member") == string(peer):
			// In this order, because after a forced takeover an isolated host can lead.
			return fmt.Sprintf("Check that host %s is connected, then start it if it is off. If it does not rejoin, run futago recover there.", peer)
		case s.Redundancy == futago.RedundancySurvivesOne && fact.Is(f, clusterfact.Rejoining, clusterfact.Behind):
			return "Wait for it to catch up. If it does not, run futago recover on its host."
		}
	}
	if len(findings) == 1 && fact.Is(findings[0], clusterfact.WitnessSilent) {
		return "Start the witness, or check the network to it. If it is lost for good, run futago recover on a manager's host."
	}
	if len(findings) > 0 && fact.Is(findings[0], clusterfact.FloatingFails, clusterfact.FloatingDiffers, clusterfact.SettingDiffers, clusterfact.VoteBlocked, clusterfact.ControllerBlocked, clusterfact.SharedFault) {
		return "" // its own advice is complete
	}
	return recoverAdvice
}

const SecondManagerAdvice = "To add a second manager, see futago help --manual install."

const recoverAdvice = "To repair it, run futago recover on the host with the fault."

// starting reports whether a member is starting, and knows of no obstacle.
func starting(m futago.MemberStatus) bool { return m.Local.State == "starting" && m.Local.Detail == "" }

// unhealthy reports whether a member fails a health check that would make a leader hand over.
func unhealthy(m futago.MemberStatus) bool {
	return selfcheck.Unhealthy(m.Local.Host.Checks)
}

// inTransition reports whether a group should run, but is not known to.
func inTransition(g futago.GroupPlace) bool {
	return g.Phase == futago.GroupMoving || g.Phase == futago.GroupStarting || g.Phase == futago.GroupUnheard
}

// show writes the screen that an operator looks at first: how redundant the
// cluster is, what is wrong and what to do, who leads and why, and each host.
func (c *StatusCmd) show(t *aligned.Writer, s futago.ClusterStatus) {
	meaning := headline(&s)
	if s.Redundancy == futago.RedundancyFull && len(s.UntestedFenceDevices) > 0 {
		meaning += ", if the UNTESTED fence devices work"
	}
	if slices.ContainsFunc(s.Groups, func(g futago.GroupPlace) bool { return g.Needs != "" }) {
		meaning += ", but A GROUP NEEDS ATTENTION"
	} else if slices.ContainsFunc(s.Groups, inTransition) {
		meaning += ", but A GROUP MAY BE DOWN"
	} else if slices.ContainsFunc(s.Groups, func(g futago.GroupPlace) bool { return g.Unfit != "" }) {
		meaning += ", but A GROUP CANNOT FAIL OVER"
	}
	if s.Redundancy == futago.RedundancyFull && slices.ContainsFunc(s.Members, unhealthy) {
		meaning += ", but A HOST IS UNHEALTHY"
	}
	if len(s.UnreadableSecrets) > 0 {
		meaning += ", but SECRETS ARE LOST"
	}
	fmt.Fprintf(t, "%s  cluster %s: %s\n", s.Redundancy, s.ClusterName, meaning)
	alone, found := onOneHost(&s), faults(&s)
	for _, f := range found {
		fmt.Fprintf(t, "  ! %s\n", cli.Printable(f))
	}
	if advice := repairAdvice(&s); advice != "" {
		fmt.Fprintln(t, "  "+advice)
	}
	for _, a := range s.Advice {
		fmt.Fprintf(t, "  Note: %s\n", cli.Printable(a))
	}
	if alone {
		fmt.Fprintln(t, "  "+SecondManagerAdvice)
		s.Promise, s.Equality = nil, futago.Equality{}
		s.Members = []futago.MemberStatus{cli.MemberOf(s, s.ReportedBy)}
	}
	asIntended := s.Redundancy == futago.RedundancyFull || alone && s.Redundancy == futago.RedundancyNoSpare
	detailed := c.Verbose || !asIntended || len(found)+len(s.Advice) > 0
	detail := func(text string, notable bool) string {
		if detailed || notable {
			return text
		}
		return ""
	}
	if detailed || alone {
		fmt.Fprintln(t)
	}
	for _, line := range [][2]string{
		{"Leader", c.leader(s)},
		{"Address", floating(s)},
		{"Target", detail(promise(s), false)},
		{"Databases", c.databases(s.Equality)},
		{"Version", detail(clusterVersion(s), false)},
		{"Third vote", c.thirdVote(s.ThirdVote)},
		{"Groups", groupPlaces(s.Groups)},
		{"Transfers", transfers(s)},
		{"Budget", detail(budgetUse(s.Budget, c.Verbose), halfSpent(s.Budget))},
		{"Backups", strings.Join(s.Backups, "; ")},
		{"Seen by", detail(fmt.Sprintf("manager %s at %s", s.ReportedBy, s.Now.Format(time.RFC3339)), false)},
		{"Fingerprint", c.fingerprint},
	} {
		if line[1] != "" {
			fmt.Fprintf(t, "%-11s %s\n", line[0], cli.Printable(line[1]))
		}
	}
	fmt.Fprintln(t)
	cli.Row(t, "MANAGER", "ROLE", "CHECKS", "LAG", "SPOOL", "LOST", "DATABASE", "FREE", "CLOCK", "STARTS", "API")
	for _, m := range s.Members {
		showMember(t, s, m)
	}
	if c.Verbose || slices.ContainsFunc(s.Members, losesTraps) {
		fmt.Fprintln(t)
		showReceivers(t, s)
	}
}

// losesTraps reports whether a receiver has dropped, refused or not understood a message.
func losesTraps(m futago.MemberStatus) bool {
	return slices.ContainsFunc(m.Local.Receivers, func(r futago.ReceiverStatus) bool { return r.Dropped+r.Refused+r.Unparsed > 0 })
}

func clusterVersion(s futago.ClusterStatus) string {
	if s.ClusterVersion == 0 {
		return ""
	}
	text := fmt.Sprintf("cluster version %d", s.ClusterVersion)
	for _, m := range s.Members {
		if m.Local.Version != "" {
			text += fmt.Sprintf(", %s %s", m.Member, cli.Printable(m.Local.Version))
		}
	}
	return text
}

// transfers says what files jobs have under way, if there are any.
func transfers(s futago.ClusterStatus) string {
	var all []string
	for _, m := range s.Members {
		t := m.Local.Transfers
		if t.Bytes == 0 && t.Refused == 0 {
			continue
		}
		text := fmt.Sprintf("%s has %s of at most %s", m.Member, cli.Size(uint64(t.Bytes)), cli.Size(uint64(t.LimitBytes)))
		if t.Refused > 0 {
			text += fmt.Sprintf(", and was full %d times", t.Refused)
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}

// groupPlaces counts the failover groups by state and host, the most first.
func groupPlaces(list []futago.GroupPlace) string {
	var places []string
	count := map[string]int{}
	for _, g := range list {
		place := string(g.Phase)
		if g.Host != "" && g.Phase == futago.GroupMoving {
			place += " from " + string(g.Host)
		} else if g.Host != "" {
			place += " on " + string(g.Host)
		}
		if count[place]++; count[place] == 1 {
			places = append(places, place)
		}
	}
	slices.SortFunc(places, func(a, b string) int { return count[b] - count[a] })
	for i, p := range places {
		places[i] = fmt.Sprintf("%d %s", count[p], p)
	}
	return strings.Join(places, ", ")
}

// leader says who leads, and why.
func (c *StatusCmd) leader(s futago.ClusterStatus) string {
	if s.Leader == "" {
		return "none"
	}
	text := fmt.Sprintf("%s since %s", s.Leader, s.LeaderSince.Local().Format(time.DateTime))
	if c.Verbose {
		text += fmt.Sprintf(", term %d", s.Term)
	}
	if w := s.LastSwitch; w != nil && w.Term == s.Term {
		if !c.Verbose {
			w = &futago.Switch{From: w.From, To: w.To, Cause: w.Cause, Detail: cli.BriefDetail(*w)}
		}
		text += ": " + w.String()
	}
	return text
}

// floating says where the floating addresses are.
func floating(s futago.ClusterStatus) string {
	var held, free []string
	for _, m := range s.Members {
		for _, a := range m.Local.Host.Addresses {
			switch {
			case a.Held:
				held = append(held, fmt.Sprintf("%s on the host of %s", a.Address.Addr(), m.Member))
			case m.Member == s.Leader:
				free = append(free, a.Address.Addr().String()+" on no host")
			}
		}
	}
	return strings.Join(append(held, free...), ", ")
}

// promise holds the longest time without service that the site may expect against what
// was measured last.
func promise(s futago.ClusterStatus) string {
	p := s.Promise
	if p == nil {
		return ""
	}
	text := fmt.Sprintf("downtime at most %s for a switchover, %s if a manager fails, %s if its host fails",
		p.Planned.D(), p.Process.D(), p.Host.D())
	if w := s.LastSwitch; w != nil && w.Cause != futago.CauseStarted {
		text += fmt.Sprintf("; the last switch took %s", w.Total().D().Round(time.Millisecond))
	}
	return text
}

func (c *StatusCmd) databases(e futago.Equality) string {
	if e.Index == 0 || !c.Verbose {
		return e.State
	}
	return fmt.Sprintf("%s at entry %d", e.State, e.Index)
}

func showMember(t *aligned.Writer, s futago.ClusterStatus, m futago.MemberStatus) {
	if !m.Reachable {
		role := "no answer"
		if _, planned := s.InMaintenance(m.Member); planned {
			role = "maintenance"
		}
		cli.Row(t, m.Member, role, "-", "-", "-", "-", "-", "-", "-", "-", m.Address)
		return
	}
	lost := dropped.By(&m.Local).Total()
	cli.Row(t, m.Member, m.Role, checks(m.Local.Host.Checks), m.Lag, m.Local.Spool.Depth, lost, cli.Size(uint64(m.Local.DatabaseBytes)),
		cli.Size(m.Local.FreeBytes), clock(m.ClockOffset.D()), m.Local.Host.Process.Restarts+1, m.Address)
}

// checks names those that fail.
func checks(list []futago.CheckStatus) string {
	var failing []string
	for _, c := range list {
		if c.State == futago.CheckFailing {
			failing = append(failing, c.Name)
		}
	}
	switch {
	case len(list) == 0:
		return "-"
	case len(failing) == 0:
		return fmt.Sprintf("%d healthy", len(list))
	default:
		return "FAIL: " + strings.Join(failing, ",")
	}
}

// showReceivers writes a line for each kind of receiver, the managers side by side.
func showReceivers(t *aligned.Writer, s futago.ClusterStatus) {
	cli.Row(t, "RECEIVER", "MANAGER", "ADDRESS", "RECEIVED", "DROPPED", "REFUSED", "UNPARSED")
	for _, m := range s.Members {
		for _, r := range m.Local.Receivers {
			cli.Row(t, r.Name, m.Member, r.Address, r.Received, r.Dropped, r.Refused, r.Unparsed)
		}
	}
}

// showHost writes what a controller knows of its host.
func showHost(t *aligned.Writer, a controllerlink.Answer) {
	p := a.Host.Process
	fmt.Fprintf(t, "Manager process: %s since %s", p.State, p.StartedAt.Local().Format(time.DateTime))
	if p.LastExit != "" {
		fmt.Fprintf(t, "; last exit: %s", cli.Printable(p.LastExit))
	}
	fmt.Fprintf(t, "\nTraps are still received here; %d are spooled until there is a leader\n\n", a.Spool.Depth)
	cli.Row(t, "CHECK", "STATE", "SINCE", "WHY")
	for _, c := range a.Host.Checks {
		cli.Row(t, c.Name, c.State, cli.Since(c.Since), cli.Printable(c.Detail))
	}
	for _, w := range a.Host.Paths {
		state := "answers"
		if !w.Up {
			state = "no answer"
		}
		cli.Row(t, "other host, "+w.Address, state, cli.Since(w.Since), cli.Printable(w.Problem))
	}
}
