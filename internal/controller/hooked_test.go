package controller

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/controller/address"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

type answeringKernel struct{ kernel }

func (*answeringKernel) Status() []futago.AddressStatus { return []futago.AddressStatus{{Held: true}} }

// slowHooks have programs that run until the test writes their exit code to a pipe.
type slowHooks struct {
	hooked
	t *testing.T
}

func newSlowHooks(t *testing.T) *slowHooks {
	program := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(program, []byte("#!/bin/sh\nread code <$0.pipe; exit $code\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mkfifo(program+".pipe", 0o600); err != nil {
		t.Fatal(err)
	}
	return &slowHooks{hooked{addresses: &answeringKernel{}, patience: 2, hooks: address.Hooks{Take: program, Check: program}}, t}
}

// started waits until a program runs.
func (h *slowHooks) started() *os.File {
	pipe, err := os.OpenFile(h.hooks.Take+".pipe", os.O_WRONLY, 0)
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() { pipe.Close() })
	return pipe
}

func (h *slowHooks) take() <-chan error {
	done := make(chan error, 1)
	go func() { done <- h.Take(h.t.Context(), controllerlink.Now) }()
	return done
}

func (h *slowHooks) is(healthy, held bool) {
	h.t.Helper()
	err := h.Check()
	s := h.Status()[0]
	if (err == nil) != healthy || s.Held != held || (s.Problem == "") != held {
		h.t.Fatalf("got %v and %+v, want healthy=%t and held=%t", err, s, healthy, held)
	}
}

func TestSlowHooks(t *testing.T) {
	h := newSlowHooks(t)
	for failed, code := range []int{1, 1, 0} {
		done := h.take()
		pipe := h.started()
		h.is(failed < 2, false)
		fmt.Fprintln(pipe, code)
		if err := <-done; (err == nil) != (code == 0) {
			t.Fatalf("take exited with %d, and returned %v", code, err)
		}
	}
	for range 2 {
		h.is(true, true)
		fmt.Fprintln(h.started(), 1)
		h.checks.Wait()
	}
	h.is(true, false)
	repaired := h.take()
	fmt.Fprintln(h.started(), 0)
	if err := <-repaired; err != nil {
		t.Fatal(err)
	}
	for failed, code := range []int{1, 1, 0} {
		for range 1000 { // one failed run counts once
			h.is(failed < 2, failed < 2)
		}
		fmt.Fprintln(h.started(), code)
		h.checks.Wait()
	}
	h.is(true, true)
	if err := h.Release(); err != nil {
		t.Fatal(err)
	}
	h.is(true, false)
}

func TestTakeEndsWithTheLease(t *testing.T) {
	h := newSlowHooks(t)
	h.patience = 1
	h.hooks.Release = "false"
	done := h.take()
	h.started()
	if h.Silence() != nil || <-done == nil {
		t.Error("want the program killed")
	}
	h.is(true, false)
	if h.Release() == nil || h.Release() != nil {
		t.Error("want one run of release")
	}
}

// Outages of the API, lost routes and switchovers come at random. An unhealthy leader hands over.
func TestLeadershipStaysWithTheRoute(t *testing.T) {
	for seed := range uint64(4) {
		rng, dir := rand.New(rand.NewPCG(seed, 0)), t.TempDir()
		write := func(name, text string) string {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
				t.Fatal(err)
			}
			return filepath.Join(dir, name)
		}
		var hosts [2]*hooked
		for i := range hosts {
			api := "#!/bin/sh\ncd " + dir + " && [ ! -s outage ] && "
			take, check := write(fmt.Sprint("take", i), fmt.Sprint(api, "echo ", i, " >route")), write(fmt.Sprint("check", i), fmt.Sprint(api, "grep -q ", i, " route"))
			hosts[i] = &hooked{patience: 2, hooks: address.Hooks{Take: take, Check: check}}
		}
		leader := 0
		handOver := func() {
			_ = hosts[leader].Release()
			leader = 1 - leader
		}
		for step := range 8 {
			outage, switched, moves := step > 0 && rng.IntN(2) == 0, rng.IntN(3) == 0, 0
			write("outage", map[bool]string{true: "503"}[outage])
			if !outage && rng.IntN(2) == 0 {
				write("route", "")
			}
			hosts[1-leader].released = time.Time{} // long ago
			if switched {
				handOver()
			}
			for range 6 {
				_ = hosts[leader].Take(t.Context(), controllerlink.Now)
				err := hosts[leader].Check()
				hosts[leader].checks.Wait()
				if err != nil {
					moves++
					handOver()
				}
			}
			route, _ := os.ReadFile(filepath.Join(dir, "route"))
			if string(route) != fmt.Sprintln(leader) || (moves > 0 && !switched) {
				t.Fatalf("seed %d, step %d: host %d leads after %d moves, and the route leads to %q", seed, step, leader, moves, route)
			}
		}
	}
}
