package httpapi

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/access"
)

func TestCustomRolesLeaveStreamsForOthers(t *testing.T) {
	a := &API{streams: make(chan struct{}, maxStreams), metrics: newMetrics()}
	for range 2 {
		var releases []func()
		for i, want := range []int{64, 64, 64, 0, 64} {
			v, before := &roleView{role: &access.Role{Name: fmt.Sprint(i)}}, len(releases)
			if i == 4 {
				v = nil
			}
			for release, err := a.openStreamFor(v); err == nil; release, err = a.openStreamFor(v) {
				releases = append(releases, release)
			}
			if got := len(releases) - before; got != want {
				t.Errorf("role %d got %d streams, want %d", i, got, want)
			}
		}
		for _, release := range releases {
			release()
		}
	}
}
