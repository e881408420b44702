package clusterversion

import (
	"testing"
	"time"
)

type gated struct{}

func (gated) MinVersion() Version { return 3 }

type tree struct {
	At    time.Time
	Added string `since:"2"`
	Part  *gated
	List  []tree
	Map   map[string]*tree
}

func TestNeeded(t *testing.T) {
	for name, c := range map[string]struct {
		entry tree
		want  Version
	}{
		"old fields": {tree{At: time.Now(), List: []tree{{}}, Map: map[string]*tree{"": nil}}, V1},
		"new field":  {tree{Added: "x"}, V2},
		"nested":     {tree{List: []tree{{Map: map[string]*tree{"": {Added: "x"}}}}}, V2},
		"gated part": {tree{Added: "x", Part: &gated{}}, 3},
	} {
		if got := Needed(&c.entry); got != c.want {
			t.Errorf("%s: needs %d, want %d", name, got, c.want)
		}
	}
}
