package command

import (
	"reflect"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
)

// of is a JSON entry whose payload type is internal to Futago.
type of[P entry.Payload] struct {
	Meta
	Payload P `json:"payload"`
}

// EntryType implements [Entry].
func (e *of[P]) EntryType() Type { return Type(e.Payload.Type()) }

// Content implements [entry.Of].
func (e *of[P]) Content() P { return e.Payload }

// Of returns the entry for a payload.
func Of[P entry.Payload](p P) Proposal { return &of[P]{Payload: p} }

// internalForm is formOf for the payloads of package entry.
func internalForm(t Type) (form, bool) {
	switch entry.Number(t) {
	case entry.Define{}.Type():
		return formFor[entry.Define](), true
	case entry.Pack{}.Type():
		return formFor[entry.Pack](), true
	case entry.RaiseVersion{}.Type():
		return formFor[entry.RaiseVersion](), true
	case entry.WriteRecords{}.Type():
		return formFor[entry.WriteRecords](), true
	case entry.Expire{}.Type():
		return formFor[entry.Expire](), true
	case entry.WriteSamples{}.Type():
		return formFor[entry.WriteSamples](), true
	case entry.LoseHistory{}.Type():
		return formFor[entry.LoseHistory](), true
	}
	return form{}, false
}

func formFor[P entry.Payload]() form {
	var p P
	return form{reflect.TypeFor[P]().Name(), 1, clusterversion.Release(p.MinVersion()), func() Proposal { return new(of[P]) }}
}
