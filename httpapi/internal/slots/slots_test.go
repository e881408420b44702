package slots

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestNoCallerTakesAllStreams(t *testing.T) {
	pool := New(256)
	for range 2 {
		var releases []func()
		for _, c := range []struct {
			Caller
			want int
		}{
			{Caller{Name: "ann", Custom: "guests"}, 167},
			{Caller{Name: "bob", Custom: "guests"}, 0},
			{Caller{Name: "wall", Role: futago.RoleViewer}, 13},
			{Caller{Name: "script", Role: futago.RoleOperator}, 64},
			{Caller{Name: "root", Role: futago.RoleAdmin}, 6},
		} {
			before := len(releases)
			for release := pool.Take(c.Caller); release != nil; release = pool.Take(c.Caller) {
				releases = append(releases, release)
			}
			if got := len(releases) - before; got != c.want {
				t.Errorf("%s got %d streams, want %d", c.Name, got, c.want)
			}
		}
		for _, release := range releases {
			release()
		}
	}
}
