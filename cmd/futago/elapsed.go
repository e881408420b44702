package main

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/term"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/text/lazy"
)

// slowCommands can be silent for long. Backups, restores, runs and drills report their own progress.
var slowCommands = lazy.MustCompile(`^futago (apply|export|verify|replay|purge|key rotate|diag|join|switch|maintenance|repository|mib|monitor test|rule test|channel test|group (start|stop|move))( |$)`)

const eraseLine = "\r\x1b[K"

// elapsedLine shows on a terminal how long a command has run, between its lines of output.
type elapsedLine struct {
	terminal io.Writer

	mu sync.Mutex
	// midLine is set while the command's last line, such as a prompt, is incomplete.
	shown, midLine bool
}

// showElapsed takes over e's output until stop is called.
func showElapsed(e *cli.Env, command string) (stop func()) {
	if f, ok := e.Err.(*os.File); !ok || !slowCommands.MatchString(command) || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return func() {}
	}
	l, done := &elapsedLine{terminal: e.Err}, make(chan struct{})
	e.Out, e.Err = erasingWriter{l, e.Out}, erasingWriter{l, e.Err}
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for start := time.Now(); ; l.show(fmt.Sprintf("%s: working, %s", command, time.Since(start).Round(time.Second))) {
			select {
			case <-time.After(time.Second):
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		ticking.Wait()
		_, _ = e.Err.Write(nil) // erases the line
	}
}

func (l *elapsedLine) show(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shown = !l.midLine
	if l.shown {
		fmt.Fprint(l.terminal, eraseLine+text)
	}
}

type erasingWriter struct {
	*elapsedLine
	to io.Writer
}

func (w erasingWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.shown {
		fmt.Fprint(w.terminal, eraseLine)
	}
	w.shown = false
	if len(p) > 0 {
		w.midLine = p[len(p)-1] != '\n'
	}
	return w.to.Write(p)
}
