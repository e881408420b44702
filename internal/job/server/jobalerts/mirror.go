package jobalerts

import (
	"context"
	"encoding/json"
	"reflect"

	"github.com/futago/futago/internal/replica/record"
)

// mirror is the documents of a class that only this task writes, as of the current round.
type mirror[T any] struct {
	class record.Class[T]
	docs  map[string]T
}

func (m *mirror[T]) load(ctx context.Context, w *watch, class record.Class[T]) error {
	*m = mirror[T]{class, map[string]T{}}
	docs, err := w.replica.Records().Scan(ctx, string(class), record.Range{})
	for i := 0; err == nil && i < len(docs); i++ {
		var v T
		err = json.Unmarshal(docs[i].Value, &v)
		m.docs[docs[i].Name] = v
	}
	return err
}

// put stores a document if it has changed.
func (m *mirror[T]) put(r *round, name string, v T) error {
	if reflect.DeepEqual(m.docs[name], v) {
		return nil
	}
	m.docs[name] = v
	return m.class.Put(&r.batch, name, v)
}

func (m *mirror[T]) delete(r *round, name string) {
	delete(m.docs, name)
	m.class.Delete(&r.batch, name)
}

// replace makes these the only documents, as far as the round has room.
func (m *mirror[T]) replace(r *round, all map[string]T) error {
	for name, v := range all {
		if r.full() {
			return nil
		}
		if err := m.put(r, name, v); err != nil {
			return err
		}
	}
	for name := range m.docs {
		_, kept := all[name]
		if !kept && !r.full() {
			m.delete(r, name)
		}
	}
	return nil
}
