// Package shim is the process that holds one command for the agent, or does a task itself. It outlives the agent,
// takes in what the command writes, ends it when that is ordered, and notes how it ended.
//
// An agent that starts the command itself would lose all of that with its own death: the
// system tells the exit status to the parent alone, and a command whose output nobody reads
// stands still.
package shim

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/agent/journal"
	"github.com/futago/futago/agent/process"
	"github.com/futago/futago/agent/task"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/text/unixscript"
)

const (
	// defaultGrace is how long a command may take to end in order, where the order does
	// not say.
	defaultGrace = 10 * time.Second
	// killPatience is how long to wait for processes that were killed.
	killPatience = 10 * time.Second
	// drainTime is how long to wait for the rest of the output when the command has ended.
	// More than a moment is needed only when it has left somebody behind who still writes.
	drainTime = time.Second
	// fileTime is how long to wait for the disk of the output file: what comes after a write
	// that it does not answer is the end of the output.
	fileTime = 10 * time.Second
	// roomPause is how long to wait before the result is written again to a disk that was full.
	roomPause = time.Second
	// briefRun is how long a command runs before its shim limits its own memory, which costs a collection.
	briefRun = 200 * time.Millisecond
)

// holder holds the command of one run.
type holder struct {
	run      *journal.Run
	user     *user
	children process.Children
	stdout   *stream
	stderr   *stream
	file     *wholeFile // nil when none was ordered
	log      *runlog.Recorder
	copies   sync.WaitGroup
}

// Hold starts the command of the run that is recorded in dir, unless another process has
// claimed it, and returns when nobody writes output any more. An error tells that the
// command was not started by this process. It closes notice when the run is over; if the
// disk has no room for the result, notice gets it first, as JSON. Managers connects to the
// managers, for tasks that need them.
func Hold(dir string, notice io.WriteCloser, managers func() (task.Managers, error)) error {
	run, err := journal.Load(dir)
	if err != nil {
		return err
	}
	asked, err := process.Asked()
	if err != nil {
		return err
	}
	if err := process.Lead(); err != nil {
		return err
	}
	first, err := run.Claim(process.Self())
	if !first {
		return err
	}
	secrets, sought := runoutput.Take(&run.Run)
	consumed.RemoveCheck(&run.Run)
	restoreBytes(&run.Run)
	h := &holder{run: run, log: runlog.NewRecorder(run.Dir(), nil)}
	h.stdout, h.stderr = h.newStream(futago.Stdout, secrets, sought), h.newStream(futago.Stderr, secrets, sought.Only(run.Run.SecretValues))
	res := futago.RunResult{End: futago.RunNotStarted}
	if err != nil { // the claim may be lost with the next power cut
		res.Detail = err.Error()
	} else if run.Run.Task != nil {
		res = h.do(asked, managers)
	} else {
		res = h.hold(asked)
	}
	res.Run, res.Facility, res.Request = run.Start.Run, run.Start.Facility, run.Start.Request
	if res.End != futago.RunNotStarted {
		h.stdout.search.Report(&res)
	}
	res.Detail = string(runoutput.NewMasker(secrets).Next([]byte(res.Detail), true))
	h.log.Close()
	h.report(res, notice)
	// Whoever was left behind may go on writing: a closed pipe would kill it.
	h.copies.Wait()
	return nil
}

// hold runs the command and returns its result.
func (h *holder) hold(asked <-chan struct{}) futago.RunResult {
	defer time.AfterFunc(briefRun, func() { memlimit.Set(memlimit.Shim) }).Stop()
	line, err := h.prepare()
	select {
	case <-asked: // it may have taken long: the directory of users is often on another host
		err = errors.New("it was stopped before it started")
	default:
	}
	var pid int
	var end <-chan process.Exit
	if err == nil {
		pid, end, err = h.execute(line, nil)
	}
	if err != nil {
		return futago.RunResult{End: futago.RunNotStarted, Detail: err.Error()}
	}
	began := time.Now()
	if id, err := process.Find(pid); err == nil {
		_ = h.run.SetCommand(id) // evidence, for when this process is killed
	}
	var exit process.Exit
	stopped := false
	select {
	case exit = <-end:
	case <-asked:
		stopped = true
		ended := make(chan struct{})
		var stopping sync.WaitGroup
		stopping.Go(func() { h.stop(pid, ended) })
		exit = <-end
		close(ended)
		stopping.Wait()
	}
	res := futago.RunResult{
		End: futago.RunExited, ExitCode: exit.Code, Signal: exit.Signal,
		StartedAt: began.UTC(), EndedAt: time.Now().UTC(), Elapsed: futago.Duration(time.Since(began)),
	}
	if exit.Signal != "" {
		res.End, res.ExitCode = futago.RunSignalled, 0
	}
	if stopped {
		res.Detail = toldToEnd
	}
	h.drain(&res)
	return res
}

const toldToEnd = "it was terminated by a stop request or a host shutdown"

// note adds a sentence to the details of a result.
func note(r *futago.RunResult, s string) {
	if r.Detail != "" {
		r.Detail += "; "
	}
	r.Detail += s
}

// prepare returns the line for the shell that the run is.
func (h *holder) prepare() (line string, err error) {
	o := &h.run.Run
	if h.user, err = findUser(o.User); err != nil {
		return "", err
	}
	if _, err := os.Stat(o.Directory); o.Directory != "" && err != nil {
		return "", futago.Errorf(futago.CodeInvalid, "directory of the job").Wrap(err).WithAction("create it on this host, or name another one in the job")
	}
	if line, err = h.line(); err != nil {
		return "", err
	}
	if o.OutputFile != "" {
		if h.file, err = h.user.openWhole(o); err != nil {
			return "", futago.Errorf(futago.CodeInvalid, "output file").Wrap(err).WithAction("choose a place where the user of the job may write")
		}
	}
	return line, nil
}

// execute starts a line for the shell, whose output counts as the run's. After an error it
// certainly does not run.
func (h *holder) execute(line string, env []string) (pid int, end <-chan process.Exit, err error) {
	o := &h.run.Run
	cmd := h.user.shell(line, o.Login)
	cmd.Env = slices.Concat(h.user.environment(), h.env(), env)
	cmd.Dir = o.Directory
	if cmd.Dir == "" {
		cmd.Dir = h.user.directory()
	}
	unixscript.Conceal(cmd)
	var readers, writers []*os.File
	defer func() {
		for _, w := range writers {
			_ = w.Close()
		}
	}()
	for range 2 {
		r, w, err := os.Pipe()
		if err != nil {
			return 0, nil, errors.Join(err, closeAll(readers))
		}
		readers, writers = append(readers, r), append(writers, w)
	}
	cmd.Stdout, cmd.Stderr = writers[0], writers[1]
	if pid, end, err = h.children.Start(cmd); err != nil {
		return 0, nil, errors.Join(err, closeAll(readers))
	}
	for i, to := range []io.Writer{h.stdout, h.stderr} {
		if h.file != nil {
			to = io.MultiWriter(to, h.file)
		}
		h.copies.Go(func() {
			_, _ = io.Copy(to, readers[i]) // ends with the last writer
			_ = readers[i].Close()
		})
	}
	return pid, end, nil
}

func closeAll(files []*os.File) (err error) {
	for _, f := range files {
		err = errors.Join(err, f.Close())
	}
	return err
}

// env is what the command knows of its run.
func (h *holder) env() []string {
	o := &h.run.Run
	env := []string{"FUTAGO_RUN=" + o.Run, "FUTAGO_SESSION=" + o.Session, "FUTAGO_JOB=" + o.Job, "FUTAGO_FACILITY=" + string(h.run.Start.Facility)}
	if o.Script != "" {
		env = append(env, scriptVariable+"="+h.script())
	}
	if o.Env["FUTAGO_UPGRADE"] != "" {
		env = append(env, "FUTAGO_PROGRAM="+ownProgram())
	}
	for k, v := range o.Env {
		env = append(env, k+"="+v)
	}
	return env
}

// stop ends the command and all that belongs to it. ended is closed when the command
// itself has ended.
func (h *holder) stop(pid int, ended <-chan struct{}) {
	o := &h.run.Run
	grace := o.Grace.D()
	if o.StopCommand == "" {
		process.AskGroup(pid)
		if grace == 0 {
			grace = defaultGrace
		}
		process.EndFamily(grace, killPatience)
		return
	}
	// Its own way out may take as long as it needs, unless a time was ordered.
	_, end, err := h.execute(o.StopCommand, []string{fmt.Sprintf("FUTAGO_PID=%d", pid)})
	if err != nil {
		fmt.Fprintf(h.stderr, "futago: the stop command cannot be started: %v\n", err)
	}
	var late <-chan time.Time
	if grace > 0 {
		late = time.After(grace)
	}
	for {
		select {
		case <-end:
			end = nil
		case <-late:
			process.EndFamily(0, killPatience)
			return
		case <-ended:
			return
		}
	}
}

// drain waits for the rest of the output.
func (h *holder) drain(res *futago.RunResult) {
	all := make(chan struct{})
	go func() {
		h.copies.Wait()
		close(all)
	}()
	for began, waits := time.Now(), true; waits; {
		select {
		case <-all:
			waits = false
		case <-time.After(drainTime):
			slow := errors.Is(h.file.err(), errSlow)
			if waits = slow && time.Since(began) < fileTime; !slow {
				note(res, "the command left background processes that may still write output")
			}
		}
	}
	res.Stdout, res.Stderr = h.endOutput()
	if err := h.file.err(); err != nil {
		res.OutputIncomplete = true
		note(res, runoutput.FileIncomplete+err.Error())
	}
}

// report keeps the result, and tells the agent that there is one.
func (h *holder) report(res futago.RunResult, notice io.WriteCloser) {
	err := h.run.SetEnd(res)
	if err != nil {
		_ = send(notice, res) // the agent may be gone; then the disk is all there is
	}
	_ = notice.Close()
	for err != nil && !errors.Is(err, fs.ErrNotExist) { // until a manager has it
		time.Sleep(roomPause)
		err = h.run.SetEnd(res)
	}
}
