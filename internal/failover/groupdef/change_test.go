package groupdef

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestInterrupted(t *testing.T) {
	define := func() *futago.Group {
		return &futago.Group{Resources: []futago.GroupResource{
			{Name: "web", After: []string{"db"}, Exec: &futago.GroupExec{Start: "web"}},
			{Name: "db", Exec: &futago.GroupExec{Start: "db"}},
		}}
	}
	for want, edit := range map[string]func(*futago.Group){
		"[] []":       func(g *futago.Group) { g.Resources[1].Exec.Stop = "halt" },
		"[web db] []": func(g *futago.Group) { g.Resources[1].Exec.Start = "other" },
		"[] [web]":    func(g *futago.Group) { g.Resources = g.Resources[1:] },
	} {
		next := define()
		edit(next)
		got := fmt.Sprint(Interrupted(define(), next))
		if got != want {
			t.Errorf("restarts and stops %s, want %s", got, want)
		}
	}
}
