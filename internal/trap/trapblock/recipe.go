package trapblock

import (
	"bytes"
	"net/netip"

	"github.com/futago/futago"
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

// RecipeOf returns a recipe that yields the key.
func RecipeOf(t *futago.Trap, kind futago.Kind, source netip.Addr, key futago.Key) Recipe {
	if t.SNMP != nil && t.Parsed { // its key leaves parts of the message out
		return KeyStored
	}
	order := [...]Recipe{KeyRFC3164, KeyRFC5424, KeyRaw}
	if t.Syslog != nil && t.Syslog.Format == "rfc5424" {
		order[0], order[1] = order[1], order[0]
	}
	for _, r := range order {
		if r.Key(t, kind, source) == key {
			return r
		}
	}
	return KeyStored
}

// Key follows the recipe.
func (r Recipe) Key(t *futago.Trap, kind futago.Kind, source netip.Addr) futago.Key {
	s := t.Syslog
	if r == KeyRaw || s == nil {
		return futago.NewKey(kind, source, t.Raw)
	}
	space, host := []byte(" "), []byte(t.Host)
	raw := bytes.TrimRight(t.Raw, "\r\n\x00")
	if r == KeyRFC3164 {
		_, rest, _ := bytes.Cut(raw, append(append(append(make([]byte, 0, 128), s.Time...), ' '), host...))
		return futago.NewKey(kind, source, host, bytes.TrimPrefix(rest, space))
	}
	fields := bytes.SplitN(raw, space, 7)
	data := bytes.TrimSuffix(bytes.TrimSuffix(fields[len(fields)-1], []byte(t.Message)), space)
	return futago.NewKey(kind, source, host, []byte(s.App), []byte(s.ProcID), []byte(s.MsgID), bytes.TrimPrefix(data, []byte("-")), []byte(t.Message))
}
