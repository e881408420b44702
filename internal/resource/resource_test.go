package resource_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/resourcetest"
)

type thing struct {
	Name    string                     `json:"name"`
	Needs   string                     `json:"needs,omitempty"`
	Headers map[string]resource.Secret `json:"headers,omitempty"`
}

var things = resource.Declare(resource.Declaration[thing]{
	Name: "thing", Plural: "things", Class: "thing", Limit: 3,
	Validate: func(v *thing) error {
		if strings.Contains(string(v.Headers["key"]), "*") {
			return errors.New("headers: has a star")
		}
		return nil
	},
	References: func(v *thing) []resource.Ref { return []resource.Ref{{Field: "needs", Class: "thing", Name: v.Needs}} },
})

// hexKeys seals differently each time, as the cluster's keys do.
type hexKeys struct{ nonce int }

func (k *hexKeys) Seal(plain string) (futago.Secret, error) {
	k.nonce++
	return futago.Secret(fmt.Sprintf("sealed:%d/%x", k.nonce, plain)), nil
}

func (*hexKeys) Open(s futago.Secret) (string, error) {
	_, text, _ := strings.Cut(s.Reveal(), "/")
	b, err := hex.DecodeString(text)
	return string(b), err
}

func set(docs ...string) (c resource.Change) {
	for _, d := range docs {
		c.Set = append(c.Set, json.RawMessage(d))
	}
	return c
}

func TestCatalog(t *testing.T) {
	log := &recordtest.Memory{}
	c := resource.Catalog{Kinds: []resource.Kind{things}, Reader: log, Keys: &hexKeys{}}
	c.Find = resourcetest.Finder(c.Kinds, log)
	for _, step := range []struct {
		change resource.Change
		want   string
	}{
		{set(`{"name":"b","needs":"a"}`), `invalid thing "b": needs: thing "a" does not exist`},
		{set(`{"name":"b","needs":"a"}`, `{"name":"a","headers":{"key":"pw"}}`), `added {"name":"a","headers":{"key":"********"}}`},
		{set(`{"name":"a","headers":{"key":"pw"}}`), "unchanged"},
		{set(`{"name":"a","headers":{"key":"********"}}`), "unchanged"},
		{set(`{"name":"a","headers":{"other":"********"}}`), `invalid thing "a": headers.other: the value is masked`},
		{set(`{"name":"c"}`, `{"name":"a","headers":{"key":"*"}}`), `invalid thing "a": headers: has a star`},
		{resource.Change{Remove: "c"}, `not-found thing "c"`},
		{set(`{"name":"c"}`, `{"name":"c"}`), `invalid thing "c" is defined twice`},
		{set(`{"name":"c"}`, `{"name":"d"}`), "invalid there would be 4 things; the limit is 3"},
		{set(`{"name":"c/d"}`), `invalid name: "c/d"`},
		{resource.Change{Remove: "a"}, `conflict thing "b" still uses thing "a"`},
		{resource.Change{Remove: "b", IfMatch: `"old"`}, `conflict thing "b": its revision`},
		{set(`{"name":"b","headers":{"key":"sealed:1/7077"}}`), "changed"},
	} {
		b, out, err := c.Plan(t.Context(), things, step.change)
		got := fmt.Sprint(futago.CodeOf(err), " ", err)
		if err == nil {
			last := out.Objects[len(out.Objects)-1]
			got = last.Effect + " " + string(last.Value)
			if err := log.Write(t.Context(), b); err != nil {
				t.Fatal(err)
			}
		}
		if !strings.HasPrefix(got, step.want) {
			t.Errorf("got %s, want %s", got, step.want)
		}
	}
	for name, want := range map[string]resource.Secret{"a": "pw", "b": "sealed:1/7077"} {
		v, _, err := things.Records().Get(t.Context(), log, name)
		if err != nil || v.Headers["key"] == want {
			t.Errorf("%s is stored in plain text, or unreadable: %v", name, err)
		}
		if err := resource.Open(&v, c.Keys); err != nil || v.Headers["key"] != want {
			t.Errorf("%s opens to %s, %v", name, string(v.Headers["key"]), err)
		}
	}
}
