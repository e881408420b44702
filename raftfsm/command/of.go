package command

import (
	"reflect"

	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/private"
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

var internalForms = map[Type]form{}

func init() {
	declare[entry.Define]()
	declare[entry.RaiseVersion]()
	declare[entry.WriteRecords]()
	declare[entry.Expire]()
	declare[entry.WriteSamples]()
}

func declare[P entry.Payload]() {
	var p P
	internalForms[Type(p.Type())] = form{reflect.TypeFor[P]().Name(), 1, clusterversion.Release(p.MinVersion()), func() Proposal { return new(of[P]) }}
	private.Provide(func(p P) Proposal { return &of[P]{Payload: p} })
}

// internalForm is formOf for the payloads of package entry.
func internalForm(t Type) (form, bool) {
	f, ok := internalForms[t]
	return f, ok
}
