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

func TestProgress_CountsCPUTime(t *testing.T) {
	var p progress
	defer p.watch()()
	began := time.Now()
	for first := p.since(began, 0); p.since(began, 0).Equal(first); {
		if time.Since(began) > spinLimit {
			t.Fatal("computing is not progress")
		}
	}
	last := p.at
	p.stepped, p.cpu.Sec = began.Add(-spinLimit), -1
	if !p.since(began, 0).Equal(last) {
		t.Error("an endless loop is progress")
	}
}
