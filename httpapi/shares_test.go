package httpapi

import (
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
)

func TestNoCallerTakesAllStreams(t *testing.T) {
	a := &API{streams: newSharedSlots(maxStreams), metrics: newMetrics()}
	role := &roleView{role: &access.Role{Name: "guests"}}
	for range 2 {
		var releases []func()
		for _, c := range []struct {
			caller
			want int
		}{
			{caller{name: "ann", custom: role}, 167},
			{caller{name: "bob", custom: role}, 0},
			{caller{name: "wall", role: futago.RoleViewer}, 13},
			{caller{name: "script", role: futago.RoleOperator}, 64},
			{caller{name: "root", role: futago.RoleAdmin}, 6},
		} {
			before := len(releases)
			for release, err := a.openStream(c.caller); err == nil; release, err = a.openStream(c.caller) {
				releases = append(releases, release)
			}
			if got := len(releases) - before; got != c.want {
				t.Errorf("%s got %d streams, want %d", c.name, got, c.want)
			}
		}
		for _, release := range releases {
			release()
		}
	}
}
