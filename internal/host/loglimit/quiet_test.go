package loglimit

import (
	"strings"
	"testing"
	"time"
)

func TestLog_Bounded(t *testing.T) {
	r := New(time.Now)
	for i := range 10 * repeatLimit {
		r.Due(strings.Repeat("x", i))
	}
	if len(r.seen) > repeatLimit {
		t.Errorf("%d lines are remembered", len(r.seen))
	}
}
