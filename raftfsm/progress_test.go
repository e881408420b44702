package raftfsm

import (
	"testing"
	"time"
)

func TestProgress_RestartsTheStallTimer(t *testing.T) {
	var p progress
	began := time.Now().Add(-time.Hour)
	stepped := p.since(began, 1)
	if !stepped.After(began) {
		t.Error("a step is not progress")
	}
	if !p.since(began, 1).Equal(stepped) {
		t.Error("a stuck transaction makes progress")
	}
	if !p.since(time.Time{}, 2).IsZero() {
		t.Error("an idle machine is busy")
	}
}
