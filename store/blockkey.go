package store

import (
	"bytes"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func recipeOf(e *EventRow) trapblock.Recipe {
	t, err := command.DecodeTrap(e.Trap)
	if err != nil {
		return trapblock.KeyStored
	}
	return trapblock.RecipeOf(&t, e.Kind, e.Source, e.Key)
}

// packedEvent is an event in a block. If it has a recipe, only row and keyed set its Key.
type packedEvent struct {
	EventRow
	recipe trapblock.Recipe
}

func (p *packedEvent) row() *EventRow {
	if p.recipe == trapblock.KeyStored {
		return &p.EventRow
	}
	t, _ := command.DecodeTrap(p.Trap) // the recipe was found with the same trap
	return p.keyed(&t)
}

// keyed is row for a caller that has decoded the trap.
func (p *packedEvent) keyed(t *futago.Trap) *EventRow {
	if p.recipe != trapblock.KeyStored {
		p.Key = p.recipe.Key(t, p.Kind, p.Source)
	}
	return &p.EventRow
}

// sourceOffset returns where the trap's header repeats the source address, or -1.
func sourceOffset(trap, source []byte) int { return bytes.Index(trap[:min(len(trap), 32)], source) }
