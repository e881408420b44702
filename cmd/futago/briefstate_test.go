package main

import (
	"strings"
	"testing"
)

func TestBriefStateKeepsTheFailingChannel(t *testing.T) {
	if got := briefState(strings.Repeat("notified on team, ", 5) + "failing on pager: 403"); got != "notified on …, failing on pager: 403" {
		t.Error(got)
	}
}
