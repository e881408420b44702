package trapblock

import (
	"bytes"
	"net/netip"
	"slices"
	"unsafe"

	"github.com/futago/futago/internal/futago"
)

// Recipe says how to recompute an event's key from its trap. A key is a hash, so it
// would take as much space as the compressed message. A recipe is used only where it
// yields the real key. Recipes are part of the format: never change one.
type Recipe uint8

// The recipes. With KeyStored there is none.
const (
	KeyStored Recipe = iota
	KeyRFC3164
	KeyRFC5424
	KeyRaw
	Recipes
)

// Decoder is a decoder of messages that also returns the recipe of each key.
type Decoder func(*futago.Received, *futago.IntakeSettings) (futago.Trap, futago.Key, Recipe)

// RecipeOf returns a recipe that yields the key. It hashes the trap for each recipe that it tries.
func RecipeOf(t *futago.Trap, kind futago.Kind, source netip.Addr, key futago.Key) Recipe {
	return firstRecipe(t, func(r Recipe) bool { return r.Key(t, kind, source) == key })
}

// RecipeOfParts is [RecipeOf] for a caller that has the parts of the key. It hashes nothing.
func RecipeOfParts(t *futago.Trap, parts [][]byte) Recipe {
	return firstRecipe(t, func(r Recipe) bool {
		own, n := r.parts(t)
		return slices.EqualFunc(own[:n], parts, bytes.Equal)
	})
}

func firstRecipe(t *futago.Trap, fits func(Recipe) bool) Recipe {
	if t.SNMP != nil && t.Parsed { // its key leaves parts of the message out
		return KeyStored
	}
	order := [...]Recipe{KeyRFC3164, KeyRFC5424, KeyRaw}
	if t.Syslog != nil && t.Syslog.Format == "rfc5424" {
		order[0], order[1] = order[1], order[0]
	}
	for _, r := range order {
		if fits(r) {
			return r
		}
	}
	return KeyStored
}

// Key follows the recipe.
func (r Recipe) Key(t *futago.Trap, kind futago.Kind, source netip.Addr) futago.Key {
	parts, n := r.parts(t)
	return futago.NewKey(kind, source, parts[:n]...)
}

// MaxKeyParts is the greatest number of parts in the key of a recipe.
const MaxKeyParts = 6

// parts returns the n parts that the recipe hashes. They share the trap's memory.
func (r Recipe) parts(t *futago.Trap) (parts [MaxKeyParts][]byte, n int) {
	s := t.Syslog
	if r == KeyRaw || s == nil {
		return [MaxKeyParts][]byte{t.Raw}, 1
	}
	space, host := []byte(" "), readOnly(t.Host)
	raw := bytes.TrimRight(t.Raw, "\r\n\x00")
	if r == KeyRFC3164 {
		_, rest, _ := bytes.Cut(raw, append(append(append(make([]byte, 0, 128), s.Time...), ' '), host...))
		return [MaxKeyParts][]byte{host, bytes.TrimPrefix(rest, space)}, 2
	}
	const headerFields = 6
	for range headerFields {
		raw = raw[bytes.IndexByte(raw, ' ')+1:]
	}
	message := readOnly(t.Message)
	data := bytes.TrimPrefix(bytes.TrimSuffix(bytes.TrimSuffix(raw, message), space), []byte("-"))
	return [MaxKeyParts][]byte{host, readOnly(s.App), readOnly(s.ProcID), readOnly(s.MsgID), data, message}, MaxKeyParts
}

// readOnly returns the bytes of a string without copying them.
func readOnly(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }
