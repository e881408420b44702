// Package task does what jobs ask of an agent beside commands: it waits for a file, calls a
// URL, hands files to the managers, and fetches them there.
//
// A task is done within the process that would hold a command, see package shim. So it
// outlives the agent, needs no program that would have to be found, and ends with any value
// at all, where a process on Linux has 256.
package task

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/bytetext"
	"github.com/futago/futago/internal/version"
)

// Failed is the value of a task that could not do what it was to do. The error says why.
const Failed = -1

// Env is what a task finds on its host.
type Env struct {
	// Run is the name of its run.
	Run string
	// Stdout and Stderr take its output; writes to them do not fail.
	Stdout, Stderr io.Writer
	// LiteralPath says that its path names one file, even with * or ?.
	LiteralPath bool
	// Managers connects to the managers.
	Managers func() (Managers, error)
	// As calls f with the rights of a user, "" for that of this process, and returns its error.
	As func(user string, f func() error) error
}

// Managers is the way to them for files. Both methods go on until it is done, a manager
// refuses it for good, or ctx ends; again is told of each try in vain.
type Managers interface {
	Put(ctx context.Context, path string, data []byte, again func(error)) error
	// Get reads into buf, which is large enough for what managers keep.
	Get(ctx context.Context, path string, buf []byte, again func(error)) (int, error)
}

// Task is one thing to do.
type Task struct{ order futago.JobTask }

// Parse reads an order. It fails with CodeIncompatible when this version does not know all
// that is in it.
func Parse(order json.RawMessage) (*Task, error) {
	t := &Task{}
	d := json.NewDecoder(bytes.NewReader(order))
	d.DisallowUnknownFields()
	err := d.Decode(&t.order)
	o := &t.order
	switch {
	case err != nil:
	case o.File != nil && events[o.File.Event] == nil:
		err = fmt.Errorf("event %q of a file", o.File.Event)
	case o.Transfer != nil && o.Transfer.Step != futago.JobSend && o.Transfer.Step != futago.JobReceive:
		err = fmt.Errorf("step %q of a transfer", o.Transfer.Step)
	case o.File == nil && o.Transfer == nil && o.HTTP == nil:
		err = errors.New("it has no action")
	}
	if err != nil {
		return nil, futago.Errorf(futago.CodeIncompatible, "this agent, version %s, does not support this kind of job", version.Number).
			WithAction("install the managers' version on this host").Wrap(err)
	}
	t.restoreBytes()
	return t, nil
}

// restoreBytes decodes the strings that may contain file names or captured values.
func (t *Task) restoreBytes() {
	if f := t.order.File; f != nil {
		f.Path = bytetext.Decode(f.Path)
	}
	if x := t.order.Transfer; x != nil {
		x.Path, x.Directory = bytetext.Decode(x.Path), bytetext.Decode(x.Directory)
	}
	if h := t.order.HTTP; h != nil {
		h.URL, h.Body = bytetext.Decode(h.URL), bytetext.Decode(h.Body)
		for name, value := range h.Headers {
			h.Headers[name] = bytetext.Decode(value)
		}
	}
}

// Run does the task and returns its end value. The error explains a value that does not speak
// for itself. When ctx ends, Run soon returns.
func (t *Task) Run(ctx context.Context, e Env) (value int, err error) {
	switch o := &t.order; {
	case o.File != nil:
		return await(ctx, o.File, e)
	case o.HTTP != nil:
		return call(ctx, o.HTTP, e)
	case o.Transfer.Step == futago.JobSend:
		err = send(ctx, o.Transfer, e)
	default:
		err = receive(ctx, o.Transfer, e)
	}
	if err != nil {
		return Failed, err
	}
	return 0, nil
}

// whole wants a path that means the same wherever a process stands.
func whole(what, path string) error {
	if !filepath.IsAbs(path) {
		return futago.Errorf(futago.CodeInvalid, "the %s %q is relative", what, path).WithAction("use an absolute path")
	}
	return nil
}

// explain makes an error of the file system one with something to do.
func explain(err error, host string) error {
	switch {
	case err == nil, futago.CodeOf(err) != futago.CodeInternal:
		return err
	case full(err):
		return futago.Errorf(futago.CodeStorageFull, "no space on this host").WithAction("free up space, then restart the job").Wrap(err)
	}
	return futago.Errorf(futago.CodeInvalid, "%s", host).WithAction("fix it on this host, then restart the job").Wrap(err)
}
