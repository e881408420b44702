package store

import (
	"bytes"

	"github.com/futago/futago"
	"github.com/futago/futago/raftfsm/command"
)

// keyRecipe says how to recompute an event's key from its trap. A key is a hash, so it
// would take as much space as the compressed message. A recipe is used only where it
// yields the stored key. Recipes are part of the format: never change one.
type keyRecipe uint8

const (
	keyStored keyRecipe = iota
	keyRFC3164
	keyRFC5424
	keyRaw
	keyRecipes
)

func recipeOf(e *EventRow) keyRecipe {
	if t, err := command.DecodeTrap(e.Trap); err == nil {
		for r := keyStored + 1; r < keyRecipes; r++ {
			if futago.NewKey(e.Kind, e.Source, r.parts(&t)...) == e.Key {
				return r
			}
		}
	}
	return keyStored
}

func (r keyRecipe) key(e *EventRow) futago.Key {
	t, _ := command.DecodeTrap(e.Trap) // recipeOf has decoded the same bytes
	return futago.NewKey(e.Kind, e.Source, r.parts(&t)...)
}

func (r keyRecipe) parts(t *futago.Trap) [][]byte {
	s := t.Syslog
	if r == keyRaw || s == nil {
		return [][]byte{t.Raw}
	}
	space, host := []byte(" "), []byte(t.Host)
	raw := bytes.TrimRight(t.Raw, "\r\n\x00")
	if r == keyRFC3164 {
		_, rest, _ := bytes.Cut(raw, []byte(s.Time+" "+t.Host))
		return [][]byte{host, bytes.TrimPrefix(rest, space)}
	}
	fields := bytes.SplitN(raw, space, 7)
	data := bytes.TrimSuffix(bytes.TrimSuffix(fields[len(fields)-1], []byte(t.Message)), space)
	return [][]byte{host, []byte(s.App), []byte(s.ProcID), []byte(s.MsgID), bytes.TrimPrefix(data, []byte("-")), []byte(t.Message)}
}

// sourceOffset returns where the trap's header repeats the source address, or -1.
func sourceOffset(trap, source []byte) int { return bytes.Index(trap[:min(len(trap), 32)], source) }
