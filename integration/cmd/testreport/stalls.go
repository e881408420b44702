package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

const (
	// stallAction is the action of the events that [logStalls] adds to a log.
	stallAction = "stall"
	// A timer that fires shortestStall or more after stallTick is a stall.
	stallTick     = 10 * time.Millisecond
	shortestStall = 20 * time.Millisecond
	// Stalls explain a missed deadline if they have taken at least one of stalledParts equal parts of the wait.
	stalledParts = 5
)

// logStalls writes an event whenever this process gets no CPU in time, while the process pid exists.
func logStalls(pid int, out io.Writer) error {
	runner, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	log := json.NewEncoder(out)
	for runner.Signal(syscall.Signal(0)) == nil {
		due := time.Now().Add(stallTick)
		time.Sleep(stallTick)
		late := time.Since(due)
		if late < shortestStall {
			continue
		}
		if err := log.Encode(event{Action: stallAction, Time: due, Elapsed: late.Seconds()}); err != nil {
			return err
		}
	}
	return nil
}

// noteTime records a stall, the start of a test, or the first deadline that it misses.
func (r *results) noteTime(e event) {
	n := name{e.Package, e.Test}
	wait := r.waits[n]
	switch {
	case e.Action == stallAction:
		r.stalls = append(r.stalls, tier.Period{From: e.Time, To: e.Time.Add(time.Duration(e.Elapsed * float64(time.Second)))})
	case !wait.To.IsZero(): // only the first deadline counts
	case e.Action == "run" || e.Action == "cont":
		r.waits[n] = tier.Period{From: e.Time}
	case strings.Contains(e.Output, tier.DeadlineMarker):
		r.waits[n] = tier.Period{From: wait.From, To: e.Time}
	}
}

// explain says how stalls overlapped a late test, and reports whether they explain its missed deadline.
func (r *results) explain(n name) (text string, explained bool) {
	if r.output[n] != nil && strings.Contains(r.output[n].String(), tier.StallMarker) {
		return "it measured a stall during the product's timeout", true
	}
	wait := r.waits[n]
	var stalled time.Duration
	for _, stall := range r.stalls {
		stalled += stall.Overlap(wait)
	}
	if stalled == 0 {
		return "no stall was measured", false
	}
	length := wait.To.Sub(wait.From)
	text = fmt.Sprintf("stalls took %s of its %s", stalled.Round(time.Millisecond), length.Round(time.Millisecond))
	if stalled*stalledParts < length {
		return text + ", too little to explain that", false
	}
	return text, true
}
