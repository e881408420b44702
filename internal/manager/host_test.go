package manager_test

import (
	"context"
	"errors"
	"os"
	"sync"
	"syscall"

	"github.com/futago/futago/internal/controller/supervise"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/manager"
)

// inside is a manager under a real controller, but in this process: it can be
// looked into, and ends with the test.
type inside struct {
	stop context.CancelFunc
	done chan struct{}
	// gone is closed by bury. A killed manager needs time to close its files, and its
	// controller must not take that silence for a hang.
	gone chan struct{}
	bury func()

	mu  sync.Mutex // guards what follows
	m   *manager.Manager
	err error
}

// startInside is a [controller.StartFunc].
func startInside(end *os.File, o manager.Options) (*inside, error) {
	fd, err := syscall.Dup(int(end.Fd()))
	if err != nil {
		return nil, err
	}
	if o.Control, err = controllerlink.Open(os.NewFile(uintptr(fd), "control")); err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	p := &inside{stop: stop, done: make(chan struct{}), gone: make(chan struct{})}
	p.bury = sync.OnceFunc(func() { close(p.gone) })
	go func() {
		defer p.bury()
		defer close(p.done)
		m, err := manager.New(ctx, o)
		p.mu.Lock()
		p.m = m
		p.mu.Unlock()
		if err == nil {
			err = errors.Join(m.Run(ctx), m.Close())
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		_ = o.Control.Close() // a manager that has run has closed it
		p.err = err
	}()
	return p, nil
}

func (p *inside) PID() int              { return os.Getpid() }
func (p *inside) Gone() <-chan struct{} { return p.gone }
func (p *inside) Done() <-chan struct{} { return p.done }
func (p *inside) Kill() error           { p.stop(); return nil }
func (p *inside) Freeze() error         { return errors.New("a goroutine cannot be frozen") }

func (p *inside) Stop(context.Context) error {
	p.stop()
	<-p.done
	return p.failure()
}

func (p *inside) failure() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.err
}

func (p *inside) Exit() supervise.Exit {
	e := supervise.Exit{At: controllerlink.Now()}
	if err := p.failure(); err != nil {
		e.Status, e.LastLine = 1, err.Error()
	}
	return e
}

// die ends the manager as a signal from outside would.
func (p *inside) die() {
	p.bury()
	p.stop()
}
