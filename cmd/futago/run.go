package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"github.com/alecthomas/kong"
	"golang.org/x/term"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/text/wincmd"
)

type runCmd struct {
	Nodes   nodeList          `arg:"" help:"Nodes and scopes."`
	Command []string          `arg:"" optional:"" help:"Shell command, after --. Its words are joined with spaces, as by ssh."`
	Script  string            `help:"Copy this script to the nodes and run it; a command, if given, is its interpreter." placeholder:"FILE"`
	Stdin   bool              `help:"Send standard input to the command, up to 128 KiB. Without it, the command gets none."`
	User    string            `help:"User to run as; the default is the agent's."`
	Login   bool              `help:"Run in that user's login shell."`
	In      string            `help:"Working directory." placeholder:"DIRECTORY"`
	Env     map[string]string `help:"Environment variables. A=1;B=2 sets two, and A=1\\;B=2 one." placeholder:"NAME=VALUE"`
	Within  time.Duration     `help:"Skip nodes whose agents have not fetched the command by then." default:"5m"`
	Timeout time.Duration     `xor:"wait" help:"Stop the command on all nodes after this long."`
	Detach  bool              `short:"d" xor:"wait" help:"Print the name of the batch, and do not wait."`
}

// nodeList takes the arguments up to the next flag or --. It is no slice, for the parser
// lets nothing follow one.
type nodeList struct{ ids []futago.FacilityID }

// Decode implements [kong.MapperValue].
func (l *nodeList) Decode(ctx *kong.DecodeContext) error {
	for _, t := range ctx.Scan.PopWhile(kong.Token.IsValue) {
		l.ids = append(l.ids, futago.FacilityID(t.String()))
	}
	return nil
}

// Help shows examples.
func (*runCmd) Help() string {
	return examples(
		"futago run web1 web2 -- systemctl is-active nginx",
		"futago run --user backup --script ./tidy.sh db2",
		"futago run web1 --stdin -- sh <steps.sh",
		"futago run -d web1 -- 'sleep 600; reboot'",
	) + "\n\nExit codes: 0 it succeeded on all nodes, 1 it failed on one, 5 a node certainly\ndid not run it, 6 a node may or may not have run it."
}

// AfterApply takes nothing for the command that does not stand behind a --: it may be a
// node that was meant.
func (c *runCmd) AfterApply(k *kong.Context) error {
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
func (c *runCmd) Run(e *env, k *kong.Context) (err error) {
	for _, w := range c.warnings(k.Args) {
		fmt.Fprintf(e.err, "Warning: %s\n", printable(w))
	}
	n := httpapi.NewRuns{
		Nodes: c.Nodes.ids, Command: strings.Join(c.Command, " "),
		User: c.User, Login: c.Login, Directory: c.In, Env: c.Env, StartWithin: futago.Duration(c.Within),
	}
	if c.Stdin {
		if n.Script, err = withInput(n.Command); err != nil {
			return err
		}
		n.Command = "/bin/sh"
	}
	if c.Script != "" {
		b, err := readLimited(c.Script)
		if err != nil {
			return futago.Errorf(futago.CodeInvalid, "the script cannot be read").Wrap(err)
		}
		n.Script = bytetext.Script(string(b))
		if n.Command == "" && strings.EqualFold(filepath.Ext(c.Script), ".ps1") && !strings.HasPrefix(n.Script, "#!") {
			n.Command = wincmd.PowerShell
		}
	}
	cl, err := e.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	// An interruption waits for the answer: nobody could stop runs whose name is lost.
	var ordered httpapi.OrderedRuns
	if err := order(context.WithoutCancel(e.ctx), cl, client.RunsPath, n, &ordered); err != nil {
		return err
	}
	if u := ordered.Unmanaged; len(u) > 0 {
		fmt.Fprintf(e.err, "Skipped: %s. Nothing runs on an unmanaged node (futago node set %s --no-unmanaged).\n", nodes(u), u[0])
	}
	if c.Detach {
		return e.print(ordered, func(t *tabwriter.Writer) { row(t, ordered.Batch) })
	}
	w := e.waiter(cl, ordered.Batch, "")
	w.count = ordered.Runs
	defer w.stopAfter(c.Timeout)()
	return w.report()
}

// orderPatience is longer than a failover.
const orderPatience = 15 * time.Second

// order repeats the same request while its outcome is in doubt, for an operator who
// repeats the command would have it done twice.
func order(ctx context.Context, cl *client.Client, path string, in, out any) error {
	key := newKey()
	var doubt error
	for end := time.Now().Add(orderPatience); ; time.Sleep(runPauseMax) {
		err := cl.Do(ctx, http.MethodPost, path, key, in, out)
		code := futago.CodeOf(err)
		if code == futago.CodeUnknown || code == futago.CodeUnavailable && !undelivered(err) {
			doubt = err
		}
		switch {
		case code != futago.CodeUnknown && code != futago.CodeUnavailable || doubt == nil:
			return err
		case time.Now().After(end):
			// The last error may say that nothing was changed, which holds only for the last attempt.
			return futago.Errorf(futago.CodeUnknown, "it is unknown whether the command was accepted").
				WithAction("see futago runs and futago sessions before you repeat it").Wrap(doubt)
		}
	}
}

// undelivered reports whether a request that is "unavailable" has changed nothing for
// certain: a manager says so, or none was reached.
func undelivered(err error) bool {
	e, ok := errors.AsType[*futago.Error](err)
	if !ok {
		return false
	}
	tries, ok := e.Err.(interface{ Unwrap() []error })
	return !ok || !slices.ContainsFunc(tries.Unwrap(), func(err error) bool {
		op, ok := errors.AsType[*net.OpError](err)
		return !ok || op.Op != "dial"
	})
}

// waiter shows what runs write, and how they end.
type waiter struct {
	*audience
	batch string
	node  futago.FacilityID // alone, unless it is ""
	count int               // of runs
	since time.Time
	late  bool                 // it was told that nodes have not begun
	seen  map[string]time.Time // when a run was seen under way first
	done  map[string]bool
	runs  []futago.Run
}

func (e *env) waiter(c *client.Client, batch string, node futago.FacilityID) *waiter {
	return &waiter{audience: e.audience(c), batch: batch, node: node, since: time.Now(), done: map[string]bool{}, seen: map[string]time.Time{}}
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
	if w.global.Output == "json" {
		if err := w.print(w.runs, nil); err != nil {
			return err
		}
	}
	return summary(w.runs)
}

// Pauses between two looks at the runs.
const (
	runPause    = 50 * time.Millisecond
	runPauseMax = time.Second
)

// wait returns when all runs are over. While no manager answers, others may still be at
// it, so it goes on.
func (w *waiter) wait() error {
	signal.Ignore(syscall.SIGPIPE) // who does not want all output hears that the runs go on
	told := false
	for pause := runPause; ; pause = min(pause*5/4, runPauseMax) {
		err := w.look()
		switch {
		case w.ctx.Err() != nil:
			return w.leave()
		case w.paper.torn() != nil && len(w.runs) < w.count:
			w.goesOn()
			return fmt.Errorf("the output cannot be written: %w", w.paper.torn())
		case lacksLeader(err) && !told:
			told = true
			fmt.Fprintf(w.err, "futago: %v\nStill waiting for %s.\n", err, w.name())
		case lacksLeader(err):
		case err != nil || len(w.runs) == w.count:
			return err
		}
		select {
		case <-w.ctx.Done():
		case <-time.After(pause):
		}
	}
}

// look follows the runs that have begun since the last time, and ends those that are over.
func (w *waiter) look() error {
	var waiting []futago.Run
	for q := w.query(); ; {
		p, err := w.client.Runs(w.ctx, q)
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
			case w.global.Output != "json" && time.Since(w.seen[r.Name]) > shortRun:
				w.listen(r.Name, w.prefix(r.Facility))
			}
		}
		if q.Before = p.Next; p.Next == 0 {
			break
		}
	}
	if !w.late && len(waiting) > 0 && time.Since(w.since) > slowStart {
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
	w.paper.note("Not started yet: %s. Their agents may start them until %s.", nodes(late), runs[0].Batch.StartBefore.Local().Format(time.DateTime))
	if alone := w.unserved(w.client, late); alone != "" {
		w.paper.note("No agent serves %s now; see futago agents. A node with SSH or WinRM needs none, but may be waiting to sign in.", alone)
	}
}

// unserved names those of some nodes that no agent serves, as far as that is known.
func (e *env) unserved(c *client.Client, list []futago.FacilityID) string {
	agents, err := c.Agents(e.ctx)
	if err != nil {
		return ""
	}
	served := e.servedByLeader(c)
	for i := range agents {
		for _, n := range agents[i].Serves {
			served[n] = served[n] || agents[i].Connected
		}
	}
	return nodes(slices.DeleteFunc(slices.Clone(list), func(n futago.FacilityID) bool { return served[n] }))
}

// show ends a run that is over: with the rest of what the node wrote, to where the node wrote
// it, and how it ended to standard error.
func (w *waiter) show(name string) error {
	r, err := w.client.Run(w.ctx, name)
	if err != nil {
		return err
	}
	w.done[name] = true
	w.runs = append(w.runs, r)
	if w.global.Output == "json" {
		return nil
	}
	w.finish(&r, w.prefix(r.Facility))
	if w.count > 1 || summary([]futago.Run{r}) != nil {
		w.paper.note("%s: %s", r.Facility, outcome(r))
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
	ctx := context.WithoutCancel(w.ctx)
	if term.IsTerminal(int(os.Stdin.Fd())) {
		fmt.Fprintf(w.err, "\nStop it on the nodes where it is still running? [y/N] ")
		answer, err := bufio.NewReader(os.Stdin).ReadString('\n')
		if err == nil && strings.HasPrefix(strings.ToLower(answer), "y") {
			if err := stopRuns(ctx, w.client, w.name(), false); err != nil {
				return err
			}
			fmt.Fprintf(w.err, "Stop requested. See futago runs show %s\n", w.name())
			return w.ctx.Err()
		}
	}
	w.goesOn()
	return w.ctx.Err()
}

func (w *waiter) goesOn() {
	fmt.Fprintf(w.err, "It continues in the background. See futago runs show -f %[1]s, or end it with futago runs stop %[1]s\n", w.name())
}

// summary sums the runs up for the exit code, the worst first: what nobody knows, what
// failed, what certainly did not run.
func summary(runs []futago.Run) error {
	var unknown, failed, missed int
	for _, r := range runs {
		switch {
		case r.State == futago.RunStateIndeterminate:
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
