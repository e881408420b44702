package health_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/health"
)

func TestPatientCheckFailsOnlyByItsResult(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slow, broken atomic.Bool
		probe := func(context.Context) error {
			if slow.Load() {
				time.Sleep(3 * time.Second)
			}
			if broken.Load() {
				return errBad
			}
			return nil
		}
		link := health.Check{Name: "link", Interval: time.Second, Failures: 2, Look: probe}
		h, stop := run(t, health.Options{Checks: []health.Check{link.Patient(time.Minute)}})
		statesWithin := func(d time.Duration) map[futago.CheckState]bool {
			seen := map[futago.CheckState]bool{}
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
				seen[h.Statuses()[0].State] = true
			}
			return seen
		}
		time.Sleep(5 * time.Second)
		slow.Store(true)
		seen := statesWithin(time.Minute)
		if seen[futago.CheckFailing] || !seen[futago.CheckUnknown] || !seen[futago.CheckOK] {
			t.Errorf("a slow, healthy link was %v", seen)
		}
		broken.Store(true)
		seen = statesWithin(9 * time.Second)
		if !seen[futago.CheckFailing] {
			t.Errorf("a slow, broken link was %v", seen)
		}
		stop()
		time.Sleep(3 * time.Second) // the last check returns
	})
}

func TestPatientCheckFailsIfItNeverReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hung := make(chan struct{})
		defer close(hung)
		link := health.Check{Name: "link", Interval: time.Second, Failures: 2, Look: func(context.Context) error {
			<-hung
			return nil
		}}
		h, stop := run(t, health.Options{Checks: []health.Check{link.Patient(time.Minute)}})
		defer stop()
		for _, want := range []futago.CheckState{futago.CheckUnknown, futago.CheckFailing} {
			time.Sleep(35 * time.Second)
			got := h.Statuses()[0].State
			if got != want {
				t.Errorf("the check is %s, want %s", got, want)
			}
		}
	})
}
