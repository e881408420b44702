package kinds_test

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/resourcetest"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

type clearKeys struct{}

func (clearKeys) Seal(plain string) (futago.Secret, error) {
	return futago.Secret(futago.SealedPrefix + plain), nil
}

func (clearKeys) Open(sealed futago.Secret) (string, error) {
	return strings.TrimPrefix(sealed.Reveal(), futago.SealedPrefix), nil
}

// FuzzPlan reaches every parser that validates a field, of every kind.
func FuzzPlan(f *testing.F) {
	for i, k := range kinds.Generic {
		f.Add(uint8(i), k.Describe().Example)
	}
	f.Fuzz(func(t *testing.T, kind uint8, file string) {
		k := kinds.Generic[int(kind)%len(kinds.Generic)]
		list := reflect.New(reflect.SliceOf(k.Type())).Elem()
		if yamljson.ReadList([]byte(file), list) != nil || list.Len() == 0 {
			return
		}
		doc, err := json.Marshal(list.Index(0).Interface())
		if err != nil {
			return
		}
		c := resource.Catalog{
			Kinds: kinds.All, Reader: new(recordtest.Memory), Keys: clearKeys{}, Find: resourcetest.Finder(nil, nil),
			Facility: func(context.Context, futago.FacilityID) (bool, error) { return true, nil },
		}
		b, _, err := c.Plan(t.Context(), k, resource.Change{Set: []json.RawMessage{doc}})
		if err != nil {
			if futago.CodeOf(err) == futago.CodeInternal {
				t.Fatal(err)
			}
			return
		}
		if cost, err := k.JSON().Cost(b.Writes[0].Value); err != nil || cost.Bytes < int64(len(b.Writes[0].Value)) {
			t.Fatalf("%+v, %v", cost, err)
		}
	})
}
