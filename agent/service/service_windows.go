package service

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/shirou/gopsutil/v4/process"
	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
	"golang.org/x/sys/windows/svc/eventlog"
	"golang.org/x/sys/windows/svc/mgr"

	"github.com/futago/futago/internal/futago"
)

// Run runs the service's work, and lets the service manager end it when that has started
// this process.
func Run(ctx context.Context, work func(context.Context) error) error {
	if is, err := isService(); err != nil || !is {
		return errors.Join(err, work(ctx))
	}
	h := &handler{ctx: ctx, work: work}
	return errors.Join(svc.Run(Name, h), h.err)
}

// isService also recognises Wine's service manager, which is not in session 0.
func isService() (bool, error) {
	is, err := svc.IsWindowsService()
	if err == nil && !is {
		parent, _ := (&process.Process{Pid: int32(os.Getppid())}).Name() // it may have exited
		is = strings.EqualFold(parent, "services.exe")
	}
	return is, err
}

type handler struct {
	ctx  context.Context //nolint:containedctx // the interface has no place for it
	work func(context.Context) error
	err  error
}

// Execute implements [svc.Handler].
func (h *handler) Execute(_ []string, requests <-chan svc.ChangeRequest, changes chan<- svc.Status) (specific bool, code uint32) {
	ctx, cancel := context.WithCancel(h.ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- h.work(ctx) }()
	running := svc.Status{State: svc.Running, Accepts: svc.AcceptStop | svc.AcceptShutdown}
	changes <- running
	for {
		select {
		case h.err = <-done:
			if h.err != nil {
				fmt.Fprintf(Log(), "level=ERROR msg=%q err=%q\n", "the agent stopped", h.err)
				return true, 1
			}
			return false, 0
		case r := <-requests:
			switch r.Cmd {
			case svc.Interrogate:
				changes <- r.CurrentStatus
			case svc.Stop, svc.Shutdown:
				changes <- svc.Status{State: svc.StopPending}
				cancel()
			default: // not accepted
			}
		}
	}
}

// Log is where a service writes its log: the system's, for it has no other output.
func Log() io.Writer {
	if is, err := isService(); err == nil && is {
		if l, err := eventlog.Open(Name); err == nil {
			return events{l}
		}
	}
	return os.Stderr
}

type events struct{ log *eventlog.Log }

// Write implements [io.Writer] for the lines of package log/slog.
func (e events) Write(line []byte) (int, error) {
	write := e.log.Info
	switch {
	case bytes.Contains(line, []byte("level=ERROR")):
		write = e.log.Error
	case bytes.Contains(line, []byte("level=WARN")):
		write = e.log.Warning
	}
	return len(line), write(1, string(line))
}

// Install creates or updates the service and starts it, now and with the host. An existing one
// keeps its account, and its jobs do not notice the restart.
func Install(ctx context.Context, o Options) error {
	m, err := connect()
	if err != nil {
		return err
	}
	defer func() { _ = m.Disconnect() }()
	args := []string{o.Program, "agent", "run", "--config", o.Config}
	s, err := m.OpenService(Name)
	if errors.Is(err, windows.ERROR_SERVICE_DOES_NOT_EXIST) {
		s, err = m.CreateService(Name, o.Program, mgr.Config{
			DisplayName: "Futago agent", Description: "Runs jobs and monitors for the Futago managers.", StartType: mgr.StartAutomatic,
		}, args[1:]...)
	}
	if err != nil {
		return step("create", err)
	}
	defer s.Close()
	line, err := windows.UTF16PtrFromString(windows.ComposeCommandLine(args))
	if err == nil {
		err = windows.ChangeServiceConfig(s.Handle, windows.SERVICE_NO_CHANGE, mgr.StartAutomatic, windows.SERVICE_NO_CHANGE, line, nil, nil, nil, nil, nil, nil)
	}
	if err != nil {
		return step("configure", err)
	}
	again := []mgr.RecoveryAction{{Type: mgr.ServiceRestart, Delay: time.Second}}
	// Wine lacks the second setting.
	if err := cmp.Or(s.SetRecoveryActions(again, 0), s.SetRecoveryActionsOnNonCrashFailures(true)); err != nil && !errors.Is(err, windows.ERROR_INVALID_LEVEL) {
		return step("set the recovery actions of", err)
	}
	// It fails when the source is there from before.
	_ = eventlog.InstallAsEventCreate(Name, eventlog.Info|eventlog.Warning|eventlog.Error)
	stop(ctx, s)
	if err := s.Start(); err != nil {
		return step("start", err)
	}
	return step("start", staysUp(s))
}

// staysUp watches a service for three seconds, because Start succeeds before the agent opens its data.
func staysUp(s *mgr.Service) error {
	for range 30 {
		time.Sleep(100 * time.Millisecond)
		if st, err := s.Query(); err != nil {
			return err
		} else if st.State == svc.Stopped {
			return errors.New("it stopped immediately; see the Application event log")
		}
	}
	return nil
}

// step names what failed, because the system's own text does not.
func step(verb string, err error) error {
	if err != nil {
		return fmt.Errorf("cannot %s the service %s: %w", verb, Name, err)
	}
	return nil
}

// stop does nothing if the service is not running.
func stop(ctx context.Context, s *mgr.Service) {
	if _, err := s.Control(svc.Stop); err == nil {
		for st, err := s.Query(); err == nil && st.State != svc.Stopped && ctx.Err() == nil; st, err = s.Query() {
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// Remove stops the service and removes it. Configuration and data stay.
func Remove(ctx context.Context) error {
	m, err := connect()
	if err != nil {
		return err
	}
	defer func() { _ = m.Disconnect() }()
	s, err := m.OpenService(Name)
	if err != nil {
		return step("open", err)
	}
	defer s.Close()
	stop(ctx, s)
	return step("delete", s.Delete())
}

func connect() (*mgr.Mgr, error) {
	m, err := mgr.Connect()
	if err != nil {
		return nil, futago.Errorf(futago.CodeForbidden, "the service manager rejected the request").WithAction("run this as an administrator").Wrap(err)
	}
	return m, nil
}
