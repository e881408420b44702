package groupcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/aligned"
)

type GroupsCmd struct {
	List   groupsListCmd   `cmd:"" default:"1" help:"List the groups: where each runs, since when and why."`
	Show   groupsShowCmd   `cmd:"" help:"Show a group with its resources and monitors on each host."`
	Why    groupsWhyCmd    `cmd:"" help:"Show a group's state transitions, newest first."`
	Start  groupsStartCmd  `cmd:"" help:"Start a group."`
	Stop   groupsStopCmd   `cmd:"" help:"Stop a group until it is started again."`
	Move   groupsMoveCmd   `cmd:"" help:"Move a group to the other host."`
	Clear  groupsClearCmd  `cmd:"" help:"Clear a group's failures, so that no host ranks lower."`
	Set    groupsSetCmd    `cmd:"" help:"Create groups, or replace their definitions, from files in YAML or JSON."`
	Export groupsExportCmd `cmd:"" help:"Print group definitions in the format that set accepts."`
	Edit   cli.EditGroup   `cmd:"" help:"Change a group in your editor."`
	Remove groupsDeleteCmd `cmd:"" aliases:"delete" help:"Remove a group. It must be stopped."`
	Allow  groupsAllowCmd  `cmd:"" help:"Allow a host to run groups again."`
	Bar    groupsBarCmd    `cmd:"" help:"Bar a host from running groups, and move them to the other host."`

	Pause    groupsPauseCmd    `cmd:"" help:"Pause a group's monitors for maintenance, so that stopping a service moves nothing."`
	Continue groupsPauseCmd    `cmd:"" aliases:"resume" help:"Continue a group's paused monitors."`
	Hold     groupsHoldCmd     `cmd:"" help:"Leave a group exactly as it is, even without managers, until it is released."`
	Release  groupsReleaseCmd  `cmd:"" help:"End the hold of a group."`
	Template groupsTemplateCmd `cmd:"" help:"Print a sample definition of a file server on two hosts."`
	Clients  groupsClientsCmd  `cmd:"" hidden:"" help:"As a group resource: make clients reconnect after their server's address moves."`

	AcceptLoss groupsAcceptLossCmd `cmd:"" help:"Continue with an outdated copy of a group's mirror, if the current one is lost for good."`
	FencePeer  groupsFencePeerCmd  `cmd:"" hidden:"" help:"As DRBD's fence-peer handler: wait until the other copy is marked outdated."`
	groupsOnHost
}

func groupPath(name string) string { return client.GroupsPath + "/" + url.PathEscape(name) }

// groupsListed is what futago groups prints as JSON.
type groupsListed struct {
	Groups []futago.GroupStatus    `json:"groups"`
	Hosts  []futago.GroupHostState `json:"hosts"`
}

type groupsListCmd struct{}

// Help shows examples.
func (*groupsListCmd) Help() string {
	return cli.Examples("futago groups", "futago groups move files --wait", "futago groups why files")
}

// Run lists the groups, and the hosts that are to run none.
func (*groupsListCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *groupsListed) (err error) {
		if out.Groups, err = c.Groups(e.Ctx); err != nil {
			return err
		}
		return c.Get(e.Ctx, client.GroupHostsPath, nil, &out.Hosts)
	}, func(t *aligned.Writer, l groupsListed) {
		cli.Row(t, "GROUP", "STATE", "HOST", cli.Zoned("SINCE"), "WHY")
		for i := range l.Groups {
			g := &l.Groups[i]
			cli.Row(t, g.Name, g.Whole(), cli.Dash(string(g.State.Host)), cli.Since(stateSince(g)), cli.Printable(cmp.Or(g.Problem, stateReason(g))))
		}
		if !slices.ContainsFunc(l.Groups, func(g futago.GroupStatus) bool { return !g.BuiltIn }) {
			fmt.Fprintln(t, "There is no other group. Create one with futago groups set.")
		}
		for _, h := range l.Hosts {
			if h.Barred {
				fmt.Fprintf(t, "Host %s is barred from running groups since %s: %s. To undo: futago groups allow %[1]s\n", h.Host, h.Since.Local().Format(time.DateTime), cli.Printable(h.Why))
			}
		}
	})
}

// stateSince is when a group entered its state. The leader records no restart on the same host.
func stateSince(g *futago.GroupStatus) time.Time {
	if on, _ := g.There(); !g.BuiltIn && on.Phase == g.Whole() && !on.Since.IsZero() {
		return on.Since
	}
	return g.State.Since
}

// stateReason explains the state. It dates a reason that is from another time.
func stateReason(g *futago.GroupStatus) string {
	if stateSince(g).Sub(g.State.Since).Abs() > 10*time.Second {
		return fmt.Sprintf("%s (%s); see futago groups why %s", g.State.Why, cli.Since(g.State.Since), g.Name)
	}
	return g.State.Why
}

// groupArg names a group.
type groupArg struct {
	Name string `arg:"" help:"Name of the group."`
}

// status returns the group as it is now.
func (c *groupArg) status(e *cli.Env, cl *client.Client) (futago.GroupStatus, error) {
	list, err := cl.Groups(e.Ctx)
	for i := range list {
		if list[i].Name == c.Name {
			return list[i], nil
		}
	}
	return futago.GroupStatus{}, cmp.Or[error](err, futago.Errorf(futago.CodeNotFound, "group %q does not exist", c.Name).WithAction("see futago groups"))
}

type groupsShowCmd struct{ groupArg }

// Run shows the group.
func (c *groupsShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *futago.GroupStatus) (err error) {
		*out, err = c.status(e, cl)
		return err
	}, showGroup)
}

func showGroup(t *aligned.Writer, g futago.GroupStatus) {
	s := &g.State
	cli.Row(t, "Group", strings.TrimSpace(g.Name+"  "+cli.Printable(g.Description)))
	if g.Pair != "" {
		nodes := groupdef.PairOf(&g).Hosts()
		cli.Row(t, "Pair", fmt.Sprintf("%s (%s, %s)", g.Pair, nodes[0], nodes[1]))
	}
	state := string(g.Whole())
	if s.Host != "" {
		state += " on " + string(s.Host)
	}
	if s.To != "" {
		state += ", moving to " + string(s.To)
	}
	cli.Row(t, "State", state)
	cli.Row(t, "Since", cli.Since(stateSince(&g))+": "+cli.Printable(stateReason(&g)))
	if g.Problem != "" {
		cli.Row(t, "Problem", cli.Printable(g.Problem))
	}
	paused := slices.Clone(s.Paused)
	active, _ := g.There()
	for _, resource := range groupdef.PausedCommands(&active.GroupOnHost) {
		paused = append(paused, "sambamon or nfsmon of "+resource)
	}
	if len(paused) > 0 {
		cli.Row(t, "Paused", strings.Join(paused, ", "))
	}
	showMirror(t, &g)
	for _, f := range s.Failed {
		cli.Row(t, "Failed on "+string(f.Host), f.At.Local().Format(time.DateTime)+": "+cli.Printable(f.Why))
	}
	for _, on := range g.On {
		fmt.Fprintln(t)
		report := "no report"
		if !on.HeardAt.IsZero() {
			report = "last report " + on.HeardAt.Local().Format(time.TimeOnly)
		}
		heading := "HOST " + string(on.Host)
		if g.Pair == "" {
			heading = strings.ToUpper(heading)
		}
		cli.Row(t, heading, on.Phase, "SINCE", report)
		for _, problem := range slices.Compact([]string{on.Problem, on.Unfit, on.Stray}) {
			if problem != "" {
				cli.Row(t, "", "", "", cli.Printable(problem))
			}
		}
		for _, r := range on.Resources {
			cli.Row(t, r.Name, r.Phase, cli.Since(r.Since), cli.Printable(r.Problem))
			if r.Verdict != "" {
				cli.Row(t, "verdict of "+r.Name, cli.Printable(r.Verdict), "", "")
			}
		}
		for _, m := range on.Monitors {
			cli.Row(t, "monitor "+m.Name, m.State, m.Since.Local().Format(time.DateTime), cli.Printable(m.Detail))
		}
	}
}

// groupWait is for commands that can wait until it is done.
type groupWait struct {
	Wait bool `short:"w" help:"Wait for completion and show progress."`
}

// onHost names a host.
type onHost struct {
	Host string `help:"Host of manager a or b, or a node of the group's pair." default:""`
}

type groupsStartCmd struct {
	groupArg
	onHost
	groupWait
}

// Run starts the group.
func (c *groupsStartCmd) Run(e *cli.Env) error {
	return c.operate(e, futago.GroupWord{Verb: futago.GroupVerbStart, Host: futago.MemberID(c.Host)}, c.Wait)
}

type groupsStopCmd struct {
	groupArg
	groupWait
}

// Run stops the group.
func (c *groupsStopCmd) Run(e *cli.Env) error {
	return c.operate(e, futago.GroupWord{Verb: futago.GroupVerbStop}, c.Wait)
}

type groupsMoveCmd struct {
	groupArg
	onHost
	groupWait
	Force bool `help:"Move it even if a stop script fails. Otherwise it then starts again where it was."`
}

// Run moves the group.
func (c *groupsMoveCmd) Run(e *cli.Env) error {
	return c.operate(e, futago.GroupWord{Verb: futago.GroupVerbMove, Host: futago.MemberID(c.Host), Force: c.Force}, c.Wait)
}

type groupsClearCmd struct{ groupArg }

// Run clears the group's failures.
func (c *groupsClearCmd) Run(e *cli.Env) error {
	return c.operate(e, futago.GroupWord{Verb: futago.GroupVerbClear}, false)
}

func (c *groupArg) operate(e *cli.Env, w futago.GroupWord, wait bool) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	before, err := c.status(e, cl)
	if err != nil {
		return err
	}
	if err := cl.OperateGroup(e.Ctx, c.Name, cli.NewKey(), w); err != nil {
		return err
	}
	if wait {
		return c.follow(e, cl, before.State, w)
	}
	return e.Print(struct{}{}, func(t *aligned.Writer) {
		if w.Verb == "clear" {
			cli.Row(t, "The failures of group "+c.Name+" are cleared.")
			return
		}
		cli.Row(t, fmt.Sprintf("Group %s is requested to %s. See futago groups for progress.", c.Name, w.Verb))
	})
}

const (
	GroupLook = 500 * time.Millisecond // between two looks
	// GroupPatience is for a group that no host can run: a host may come back in a moment.
	GroupPatience = groupdef.Patience
)

// follow tells of each step until the word is followed, or cannot be.
func (c *groupArg) follow(e *cli.Env, cl *client.Client, before futago.GroupState, w futago.GroupWord) error {
	said := before
	order := groupdef.Order{Verb: w.Verb, Host: w.Host}
	if c.Name != futago.ManagersGroup { // whose steps are terms
		order.Step = before.Step + 1
	}
	began := time.Now()
	phase, since := futago.GroupPhase(""), began
	for {
		g, err := c.status(e, cl)
		if cli.LacksLeader(err) && time.Since(began) < GroupPatience && c.Name == futago.ManagersGroup { // its address is moving
			time.Sleep(GroupLook)
			continue
		}
		if err != nil {
			return err
		}
		s := &g.State
		if s.Why != said.Why && s.Why != "" && (s.Step != said.Step || g.BuiltIn) { // once for each transition
			said = *s
			fmt.Fprintln(e.Err, cli.Printable(s.Why))
		}
		if g.Whole() != phase {
			phase, since = g.Whole(), time.Now()
		}
		if w.Verb == futago.GroupVerbMove && order.Host == "" && before.Host != "" {
			order.Host = groupdef.PairOf(&g).Other(before.Host)
		}
		p := order.Judge(&g, time.Since(since))
		// A new leader records the switchover a moment after it leads.
		unexplained := g.BuiltIn && w.Verb == futago.GroupVerbMove && (s.Why == "" || s.Why == before.Why) && time.Since(began) < GroupPatience
		if p.Outcome != futago.OutcomeRunning && !unexplained {
			return c.conclude(e, &g, p)
		}
		select {
		case <-time.After(GroupLook):
		case <-e.Ctx.Done():
			return e.Ctx.Err()
		}
	}
}

// conclude prints the outcome of an operation, or returns it as an error.
func (c *groupArg) conclude(e *cli.Env, g *futago.GroupStatus, p futago.Progress) error {
	switch {
	case fact.Is(p.OutcomeFact, operationfact.GroupElsewhere):
		return futago.Errorf(futago.CodeConflict, "%s", p.OutcomeReason).WithAction("see futago groups why %s", c.Name)
	case p.Outcome != futago.OutcomeSucceeded:
		return futago.Errorf(futago.CodeConflict, "%s", p.OutcomeReason).WithAction("see futago groups show %s", c.Name)
	case p.OutcomeReason != "":
		fmt.Fprintf(e.Err, "Warning: %s. See futago groups show %s.\n", p.OutcomeReason, c.Name)
	}
	return e.Print(g, func(t *aligned.Writer) {
		if g.State.Host == "" {
			cli.Row(t, fmt.Sprintf("Group %s is stopped.", c.Name))
		} else {
			cli.Row(t, fmt.Sprintf("Group %s runs on host %s.", c.Name, g.State.Host))
		}
	})
}

type groupsSetCmd struct {
	cli.DryRunFlag
	Files []string `arg:"" help:"Files, or - for standard input. Several groups in one are separated by ---."`
}

// Help shows an example.
func (*groupsSetCmd) Help() string {
	return "If the file has a revision, as futago groups export prints, the change is rejected\nwhen the group has changed since.\n\n" + cli.Examples(
		"futago groups set - <<end",
		"name: web",
		"resources:",
		"- {name: ip, address: {address: 192.0.2.20/24}}",
		"- {name: nginx, after: [ip], unit: {unit: nginx.service}}",
		"end",
	) + "\n\nSee futago help --manual groups, and futago explain group for all settings."
}

// Run sets the groups once all of them are known to be right.
func (c *groupsSetCmd) Run(e *cli.Env) error {
	all, err := cli.ReadObjectFiles(e, c.Files, (*futago.Group).Validate)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return futago.Errorf(futago.CodeInvalid, "no group is defined in %s", strings.Join(c.Files, ", ")).WithAction("see futago groups set --help")
	}
	return cli.Call(e, func(cl *client.Client, out *json.RawMessage) error {
		_, err := cli.Define(e, cl, c.DryRunFlag, client.GroupsPath, all[0].Name, all, false)
		if err == nil {
			*out = cli.Defined(e, cl, c.DryRunFlag, client.GroupsPath, all[0].Name, len(all))
		}
		return err
	}, func(t *aligned.Writer, _ json.RawMessage) {
		for _, g := range all {
			cli.Row(t, fmt.Sprintf("Group %s %s.%s", g.Name, c.Outcome("is set"), cli.EffectWord(e.EffectOn(kinds.Groups.Info, g.Name, len(all)))))
		}
	})
}

type groupsExportCmd struct {
	Names []string `arg:"" optional:"" help:"Group names; the default is all."`
}

// Run prints the definitions as YAML, or as JSON.
func (c *groupsExportCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]futago.Group) error {
		*out = []futago.Group{}
		if len(c.Names) == 0 {
			list, err := cl.Groups(e.Ctx)
			for i := range list {
				if !list[i].BuiltIn {
					*out = append(*out, list[i].Group)
				}
			}
			return err
		}
		for _, name := range c.Names {
			g, err := cl.Group(e.Ctx, name)
			if err != nil {
				return err
			}
			*out = append(*out, g)
		}
		return nil
	}, func(t *aligned.Writer, list []futago.Group) {
		_ = yamljson.Write(t, list) // which reports its errors when it is flushed
	})
}

type groupsDeleteCmd struct {
	groupArg
	cli.RemoveFlags
}

// Run removes the group.
func (c *groupsDeleteCmd) Run(e *cli.Env) error {
	return c.Remove(e, groupPath(c.Name), "Group "+c.Name, "is removed")
}

// hostArg names the host of a manager.
type hostArg struct {
	Host string `arg:"" help:"Host of manager a or b, or a node of a pair."`
}

func (c *hostArg) say(e *cli.Env, w futago.GroupHostWord, done string) error {
	return cli.Call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.Ctx, http.MethodPut, client.GroupHostsPath+"/"+url.PathEscape(c.Host), cli.NewKey(), w, nil)
	}, func(t *aligned.Writer, _ struct{}) { cli.Row(t, fmt.Sprintf("Host %s %s.", c.Host, done)) })
}

type groupsAllowCmd struct{ hostArg }

// Run allows the host.
func (c *groupsAllowCmd) Run(e *cli.Env) error {
	return c.say(e, futago.GroupHostWord{}, "may run groups")
}

type groupsBarCmd struct {
	hostArg
	Why string `name:"comment" short:"m" field:"why" help:"Reason to show in the status."`
}

// Run bars the host.
func (c *groupsBarCmd) Run(e *cli.Env) error {
	return c.say(e, futago.GroupHostWord{Barred: true, Why: c.Why}, "is barred from running groups; its groups move to the other host if that can run them. Until then, healthy groups stay and failed ones stop")
}
