package fileserver_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/internal/failover/host/fileserver"
	"github.com/futago/futago/internal/futago"
)

// kindVar makes this program a monitor, with its arguments; dirVar is where it registers.
const (
	kindVar = "FUTAGO_TEST_KIND"
	dirVar  = "FUTAGO_TEST_DIR"
)

func TestMain(m *testing.M) {
	if dir := os.Getenv(churnVar); dir != "" {
		if err := fileserver.Churn(dir, 3000); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if kind := os.Getenv(kindVar); kind != "" && os.Getenv(crowdVar) != "" {
		os.Exit(crowd(fileserver.Kind(kind)))
	} else if kind != "" {
		os.Exit(monitor(fileserver.Kind(kind)))
	}
	// Stories wait most of the time.
	if err := flag.Set("test.parallel", "12"); err != nil {
		panic(err)
	}
	lab.Main(m, goleak.Find)
}

// monitor is the command, which writes down what would be events.
func monitor(kind fileserver.Kind) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	err := fileserver.Command{
		Kind: kind, Args: os.Args[1:], Out: os.Stdout, Err: os.Stderr, Directory: os.Getenv(dirVar),
		Report: func(s futago.Severity, text string) {
			fmt.Fprintf(os.Stdout, "event %s %s\n", s, text)
		},
	}.Run(ctx)
	if err != nil {
		return 1
	}
	return 0
}

// patience is for a busy machine.
const patience = 60 * time.Second

// process is a monitor on a host of the lab.
type process struct {
	testing.TB
	*lab.Process
}

// start starts a command of the kind with these arguments, of which the first is its ID.
func start(t testing.TB, h *lab.Host, kind fileserver.Kind, args ...string) process {
	t.Helper()
	log := filepath.Join(t.TempDir(), "log")
	p, err := h.Start(t.Context(), lab.Proc{
		Name: strings.Join(args, " "), Path: "/proc/self/exe", Args: args, Log: log, Dir: "/",
		Env: []string{kindVar + "=" + string(kind), dirVar + "=" + filepath.Join(h.Scratch(), "monitors-"+h.Name())},
	})
	if err != nil {
		t.Fatal(err)
	}
	return process{t, p}
}

// says waits until the monitor has said this.
func (p process) says(text string) {
	p.Helper()
	for end := time.Now().Add(patience); !strings.Contains(p.Process.Log(), text); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) || !p.Running() && !strings.Contains(p.Process.Log(), text) {
			p.Fatalf("it does not say %q but\n%s", text, p.Process.Log())
		}
	}
}

// ends waits for its end, and returns the numbers of what it has said.
func (p process) ends(well bool) (numbers []string) {
	p.Helper()
	ctx, cancel := context.WithTimeout(p.Context(), patience)
	defer cancel()
	err := p.Wait(ctx)
	if errors.Is(err, context.DeadlineExceeded) || (err == nil) != well {
		p.Fatalf("it ends with %v:\n%s", err, p.Process.Log())
	}
	for line := range strings.Lines(p.Process.Log()) {
		if _, text, ok := strings.Cut(line, ": "); ok && !strings.HasPrefix(line, "event ") {
			number, _, _ := strings.Cut(text, " ")
			numbers = append(numbers, number)
		}
	}
	return numbers
}
