package command

import (
	"reflect"

	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/entry"
)

// Of is a JSON entry whose payload type is internal to Futago.
type Of[P entry.Payload] struct {
	Meta
	Payload P `json:"payload"`
}

// EntryType implements [Entry].
func (e *Of[P]) EntryType() Type { return Type(e.Payload.Type()) }

// internalForm is formOf for the payloads of package entry.
func internalForm(t Type) (form, bool) {
	switch uint8(t) {
	case entry.TypeRaiseVersion:
		return formFor[entry.RaiseVersion](), true
	case entry.TypeWriteRecords:
		return formFor[entry.WriteRecords](), true
	default:
		return form{}, false
	}
}

func formFor[P entry.Payload]() form {
	var p P
	return form{reflect.TypeFor[P]().Name(), 1, clusterversion.Release(p.MinVersion()), func() Proposal { return new(Of[P]) }}
}
