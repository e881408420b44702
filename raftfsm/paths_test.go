package raftfsm

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
)

func TestPaths_Send(t *testing.T) {
	cut := errors.New("cut")
	type way struct {
		after int // milliseconds until the answer, or err
		err   error
	}
	for name, test := range map[string]struct {
		ways   []way
		asked  []raft.ServerAddress // in this order, by the first request
		took   int                  // milliseconds
		answer int                  // the way whose answer counts, -1 for none
	}{
		"one way":             {[]way{{after: 300}}, []raft.ServerAddress{"b"}, 300, 0},
		"the first one works": {[]way{{after: 30}, {after: 1}}, []raft.ServerAddress{"b"}, 30, 0},
		"the first one hangs": {[]way{{after: 9000, err: cut}, {after: 1}}, []raft.ServerAddress{"b", "b/1"}, 101, 1},
		"the first one fails": {[]way{{after: 2, err: cut}, {after: 1}}, []raft.ServerAddress{"b", "b/1"}, 3, 1},
		"the first is slow":   {[]way{{after: 150}, {after: 80}}, []raft.ServerAddress{"b", "b/1"}, 150, 0},
		"none works":          {[]way{{after: 2, err: cut}, {after: 1, err: cut}}, []raft.ServerAddress{"b", "b/1"}, 3, -1},
		"both hang":           {[]way{{after: 500, err: cut}, {after: 500, err: cut}}, []raft.ServerAddress{"b", "b/1"}, 600, -1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPaths(wire{}, func(futago.MemberID) int { return len(test.ways) }, Timing{})
				var mu sync.Mutex
				var asked []raft.ServerAddress
				request := func(to raft.ServerAddress, answer *int) error {
					mu.Lock()
					asked = append(asked, to)
					mu.Unlock()
					_, i := pathOf(to)
					time.Sleep(time.Duration(test.ways[i].after) * time.Millisecond)
					*answer = i
					return test.ways[i].err
				}
				start, got := time.Now(), -1
				err := send(p, "b", 100*time.Millisecond, &got, request)
				if took := time.Since(start); took.Milliseconds() != int64(test.took) || got != test.answer || (err == nil) != (test.answer >= 0) {
					t.Errorf("way %d, %v, after %s", got, err, took)
				}
				mu.Lock()
				if !slices.Equal(asked, test.asked) {
					t.Errorf("asked %v", asked)
				}
				asked = nil
				mu.Unlock()
				time.Sleep(10 * time.Second) // the slower ones end
				if test.answer <= 0 {
					return
				}
				// The way that worked is the first one next time.
				if err := send(p, "b", 100*time.Millisecond, &got, request); err != nil || got != test.answer || len(asked) != 1 {
					t.Errorf("then: way %d of %v, %v", got, asked, err)
				}
			})
		})
	}
}
