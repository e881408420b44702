package runcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/wincmd"
)

type RunCmd struct {
	Nodes   cli.NodeList      `arg:"" help:"Nodes and scopes."`
	Command []string          `arg:"" optional:"" help:"After --: words without spaces, or one quoted line for the shell."`
	Script  string            `help:"Copy this script to the nodes and run it; a command, if given, is its interpreter." placeholder:"FILE"`
	Stdin   bool              `help:"Send standard input to the command, up to 128 KiB. Without it, the command gets none."`
	User    string            `help:"User to run as; the default is the agent's."`
	Login   bool              `help:"Run in that user's login shell."`
	In      string            `help:"Working directory." placeholder:"DIRECTORY"`
	Env     map[string]string `help:"An environment variable. Repeat it for more." placeholder:"NAME=VALUE"`
	Within  time.Duration     `help:"Skip nodes whose agents have not fetched the command by then." default:"5m"`
	Timeout time.Duration     `help:"Stop the command on each node where it has run this long."`
	Detach  bool              `short:"d" help:"Print the name of the batch, and do not wait."`
}

// Help shows examples.
func (*RunCmd) Help() string {
	return cli.Examples(
		"futago run web1 web2 -- systemctl is-active nginx",
		"futago run --user backup --script ./tidy.sh db2",
		"futago run web1 --stdin -- sh <steps.sh",
		"futago run -d web1 -- 'sleep 600; reboot'",
	) + "\n\nExit codes: 0 it succeeded on all nodes, 1 it failed on one, 5 a node certainly\ndid not run it, 6 a node may or may not have run it."
}

// AfterApply takes nothing for the command that does not stand behind a --: it may be a
// node that was meant.
func (c *RunCmd) AfterApply(k *kong.Context) error {
	behind := 0
	if i := slices.Index(k.Args, "--"); i >= 0 {
		behind = len(k.Args) - i - 1
	}
	switch {
	case len(c.Command) != behind:
		return errors.New("name all nodes together, then write -- and the command")
	case c.Stdin && c.Script != "":
		return errors.New("--stdin and --script exclude each other")
	case behind == 0 && c.Script == "":
		return errors.New("there is no command: write it after --, or name a file with --script")
	}
	return nil
}

// Run orders the runs, and waits for them unless told otherwise.
func (c *RunCmd) Run(e *cli.Env) (err error) {
	if err := c.checkInput(); err != nil {
		return err
	}
	if c.Timeout > 0 { // it does not wait longer for a node than for the command
		c.Within = min(c.Within, max(c.Timeout, time.Second))
	}
	n := httpapi.NewRuns{
		Nodes: c.Nodes.IDs, Command: strings.Join(c.Command, " "),
		User: c.User, Login: c.Login, Directory: c.In, Env: c.Env, StartWithin: futago.Duration(c.Within), Timeout: futago.Duration(c.Timeout),
	}
	if c.Stdin {
		if n.Stdin, err = readInput(); err != nil {
			return err
		}
	}
	if c.Script != "" {
		b, err := cli.ReadLimited(c.Script)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "the script cannot be read").Wrap(err)
		}
		n.Script = bytetext.Script(string(b))
		if n.Command == "" && strings.EqualFold(filepath.Ext(c.Script), ".ps1") && !strings.HasPrefix(n.Script, "#!") {
			n.Command = wincmd.PowerShell
		}
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	// An interruption waits for the answer: nobody could stop runs whose name is lost.
	var ordered httpapi.OrderedRuns
	if err := cli.Order(context.WithoutCancel(e.Ctx), cl, client.RunsPath, n, &ordered); err != nil {
		return err
	}
	var skipped error
	if u := ordered.Unmanaged; len(u) > 0 {
		skipped = futago.Errorf(futago.CodeUnavailable, "it did not run on %s, because nothing runs on an unmanaged node", cli.SomeNodes(u)).
			WithAction("leave it out, or run futago node set %s --no-unmanaged", u[0])
	}
	if c.Detach {
		return cmp.Or(e.Print(ordered, func(t *aligned.Writer) { cli.Row(t, ordered.Batch) }), skipped)
	}
	w := newWaiter(e, cl, ordered.Batch, "")
	w.count = ordered.Runs
	return cmp.Or(w.report(), skipped)
}

// waiter shows what runs write, and how they end.
type waiter struct {
	*Audience
	batch string
	node  futago.FacilityID // alone, unless it is ""
	count int               // of runs
	since time.Time
	late  bool                 // it was told that nodes have not begun
	seen  map[string]time.Time // when a run was seen under way first
	done  map[string]bool
	runs  []futago.Run
}

func newWaiter(e *cli.Env, c *client.Client, batch string, node futago.FacilityID) *waiter {
	return &waiter{Audience: NewAudience(e, c), batch: batch, node: node, since: time.Now(), done: map[string]bool{}, seen: map[string]time.Time{}}
}

// query selects the first page of the runs.
func (w *waiter) query() futago.RunQuery {
	return futago.RunQuery{Batch: w.batch, Facility: w.node, Limit: futago.MaxPage}
}

// report waits until all runs are over, and returns what that means for the exit code.
func (w *waiter) report() error {
	if err := w.wait(); err != nil {
		return err
	}
	if w.Global.Output == "json" {
		if err := w.Print(w.runs, nil); err != nil {
			return err
		}
	}
	return summary(w.runs)
}

// Pauses between two looks at the runs.
const (
	RunPause    = 50 * time.Millisecond
	RunPauseMax = time.Second
)

// wait returns when all runs are over. While no manager answers, others may still be at
// it, so it goes on.
func (w *waiter) wait() error {
	signal.Ignore(syscall.SIGPIPE) // who does not want all output hears that the runs go on
	told := false
	for pause := RunPause; ; pause = min(pause*5/4, RunPauseMax) {
		err := w.look()
		switch {
		case w.Ctx.Err() != nil:
			return w.leave()
		case w.Paper.torn() != nil && len(w.runs) < w.count:
			w.goesOn()
			return fmt.Errorf("the output cannot be written: %w", w.Paper.torn())
		case cli.LacksLeader(err) && !told:
			told = true
			fmt.Fprintf(w.Err, "futago: %v\nStill waiting for %s.\n", err, w.name())
		case cli.LacksLeader(err):
		case err != nil || len(w.runs) == w.count:
			return err
		}
		select {
		case <-w.Ctx.Done():
		case <-time.After(pause):
		}
	}
}

// look follows the runs that have begun since the last time, and ends those that are over.
func (w *waiter) look() error {
	var waiting []futago.Run
	for q := w.query(); ; {
		p, err := w.Client.Runs(w.Ctx, q)
		if err != nil {
			return err
		}
		for _, r := range slices.Backward(p.Runs) {
			switch {
			case w.done[r.Name]:
			case r.State.Over():
				if err := w.show(r.Name); err != nil {
					return err
				}
			case r.State == futago.RunStateOrdered:
				waiting = append(waiting, r)
			case w.seen[r.Name].IsZero():
				w.seen[r.Name] = time.Now()
			case w.Global.Output != "json" && time.Since(w.seen[r.Name]) > shortRun:
				w.listen(r.Name, w.prefix(r.Facility))
			}
		}
		if q.Before = p.Next; p.Next == 0 {
			break
		}
	}
	if !w.late && len(waiting) > 0 && time.Since(w.since) > SlowStart {
		w.late = true
		w.tellLate(waiting)
	}
	return nil
}

// prefix is what the lines of a node begin with when there are others.
func (w *waiter) prefix(node futago.FacilityID) string {
	if w.count == 1 {
		return ""
	}
	return string(node) + ": "
}

// tellLate names the nodes that have not begun, and those among them that nobody serves.
func (w *waiter) tellLate(runs []futago.Run) {
	var late []futago.FacilityID
	for _, r := range runs {
		late = append(late, r.Facility)
	}
	w.Paper.Note("Not started yet: %s. Their agents may start them until %s.", cli.SomeNodes(late), runs[0].Batch.StartBefore.Local().Format(time.DateTime))
	if alone := Unserved(w.Env, w.Client, late); alone != "" {
		w.Paper.Note("No agent serves %s now; see futago agents. A node with SSH or WinRM needs none, but may be waiting to sign in.", alone)
	}
}

// Unserved names those of some nodes that no agent serves, as far as that is known.
func Unserved(e *cli.Env, c *client.Client, list []futago.FacilityID) string {
	agents, err := c.Agents(e.Ctx)
	if err != nil {
		return ""
	}
	served := servedByLeader(e, c)
	for i := range agents {
		for _, n := range agents[i].Serves {
			served[n] = served[n] || agents[i].Connected
		}
	}
	return cli.SomeNodes(slices.DeleteFunc(slices.Clone(list), func(n futago.FacilityID) bool { return served[n] }))
}

// show ends a run that is over: with the rest of what the node wrote, to where the node wrote
// it, and how it ended to standard error.
func (w *waiter) show(name string) error {
	r, err := w.Client.Run(w.Ctx, name)
	if err != nil {
		return err
	}
	w.done[name] = true
	w.runs = append(w.runs, r)
	if w.Global.Output == "json" {
		return nil
	}
	w.finish(&r, w.prefix(r.Facility))
	if w.count > 1 || summary([]futago.Run{r}) != nil {
		w.Paper.Note("%s: %s", r.Facility, RunOutcome(r))
	}
	return nil
}

// name is what the runs are called together.
func (w *waiter) name() string {
	if w.node == "" {
		return w.batch
	}
	return (&futago.RunBatch{Name: w.batch}).RunName(w.node)
}

// leave lets the operator who interrupts the wait stop the runs.
func (w *waiter) leave() error {
	ctx := context.WithoutCancel(w.Ctx)
	if term.IsTerminal(int(os.Stdin.Fd())) {
		fmt.Fprintf(w.Err, "\nStop it on the nodes where it is still running? [y/N] ")
		answer, err := bufio.NewReader(os.Stdin).ReadString('\n')
		if err == nil && strings.HasPrefix(strings.ToLower(answer), "y") {
			if err := stopRuns(ctx, w.Client, w.name(), false); err != nil {
				return err
			}
			fmt.Fprintf(w.Err, "Stop requested. See futago runs show %s\n", w.name())
			return w.Ctx.Err()
		}
	}
	w.goesOn()
	return w.Ctx.Err()
}

func (w *waiter) goesOn() {
	fmt.Fprintf(w.Err, "It continues in the background. See futago runs show -f %[1]s, or end it with futago runs stop %[1]s\n", w.name())
}

// summary sums the runs up for the exit code, the worst first: what nobody knows, what
// failed, what certainly did not run.
func summary(runs []futago.Run) error {
	var unknown, failed, missed int
	for _, r := range runs {
		switch {
		case r.State == futago.RunStateIndeterminate, r.CutShort():
			unknown++
		case r.State != futago.RunStateEnded:
			missed++
		case r.Result.End != futago.RunExited || r.Result.ExitCode != 0:
			failed++
		}
	}
	switch {
	case unknown > 0:
		return futago.Errorf(futago.CodeUnknown, "%d of %d nodes may or may not have run it", unknown, len(runs)).WithAction("check there before you repeat it")
	case failed > 0:
		return fmt.Errorf("it failed on %d of %d nodes", failed, len(runs))
	case missed > 0:
		return futago.Errorf(futago.CodeUnavailable, "%d of %d nodes did not run it", missed, len(runs))
	}
	return nil
}
