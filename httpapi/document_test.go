package httpapi_test

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/site/kinds"
)

type schema struct {
	Ref         string `json:"$ref"`
	Description string
	ReadOnly    bool
	Items       *schema
	Properties  map[string]*schema
	Values      json.RawMessage `json:"additionalProperties"`
}

type documentedOperation struct {
	Tags        []string
	Parameters  []struct{ Name string }
	RequestBody struct {
		Content map[string]struct{ Schema *schema }
	}
	Responses map[string]struct {
		Headers map[string]json.RawMessage
		Content map[string]struct{ Schema *schema }
	}
}

func (o documentedOperation) takes(parameter string) bool {
	return slices.Contains(o.Parameters, struct{ Name string }{parameter})
}

func TestDocumentDescribesKinds(t *testing.T) {
	var doc struct {
		Paths      map[string]map[string]documentedOperation
		Components struct{ Schemas map[string]*schema }
	}
	if err := json.Unmarshal(newServer(t).do(t, request{path: "/openapi.json"}).body, &doc); err != nil {
		t.Fatal(err)
	}
	schemas, seen := doc.Components.Schemas, map[string]bool{}
	var visit func(*schema)
	visit = func(s *schema) {
		if s == nil || seen[s.Ref] {
			return
		}
		var values *schema
		_ = json.Unmarshal(s.Values, &values) // it may be a boolean
		visit(values)
		visit(s.Items)
		if s.Ref == "" {
			return
		}
		seen[s.Ref] = true
		for key, p := range schemas[path.Base(s.Ref)].Properties {
			if p.Description == "" {
				t.Errorf("%s.%s needs a doc tag", path.Base(s.Ref), key)
			}
			visit(p)
		}
	}
	for _, k := range kinds.All {
		info := k.Describe()
		one := doc.Paths[info.Path()+"/{"+cmp.Or(info.Key, "name")+"}"]
		if info.Only != "" {
			one = doc.Paths[info.Path()]
		}
		all := doc.Paths[info.Path()]
		for _, op := range []documentedOperation{one["get"], one["put"], all["get"], all["post"]} {
			visit(op.RequestBody.Content["application/json"].Schema)
			visit(op.Responses["200"].Content["application/json"].Schema)
			visit(op.Responses["201"].Content["application/json"].Schema)
		}
		if slices.Contains(one["get"].Tags, "settings") {
			t.Errorf("kindsByTag lacks %s", info.Plural)
		}
		put, found := one["put"]
		tagged := put.Responses["200"].Headers["ETag"] != nil || put.Responses["204"].Headers["ETag"] != nil
		if found && (!tagged || !put.takes("If-Match") || !put.takes("Futago-Forward")) {
			t.Errorf("the PUT of %s lacks a header: %+v", info.Plural, put)
		}
	}
	for field, want := range map[string]bool{"UserView.created_at": true, "TokenView.id": true, "ScopeView.count": true, "UserView.name": false, "Trigger.revision": false} {
		name, key, _ := strings.Cut(field, ".")
		if got := schemas[name].Properties[key].ReadOnly; got != want {
			t.Errorf("%s has readOnly %v", field, got)
		}
	}
}

func TestDocumentIsCompressed(t *testing.T) {
	s := newServer(t)
	for _, path := range []string{"/openapi.json", "/openapi.yaml"} {
		plain := s.do(t, request{path: path, header: http.Header{"Accept-Encoding": {"gzip;q=0"}}})
		packed := s.do(t, request{path: path, header: http.Header{"Accept-Encoding": {"gzip"}}})
		z, err := gzip.NewReader(bytes.NewReader(packed.body))
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(z)
		if err != nil || !bytes.Equal(text, plain.body) || packed.header.Get("Content-Encoding") != "gzip" || len(packed.body) > len(text)/5 {
			t.Errorf("%s: %d bytes for %d, %v", path, len(packed.body), len(plain.body), err)
		}
	}
}

func TestDocumentHasSituations(t *testing.T) {
	var doc struct {
		Paths      map[string]map[string]documentedOperation
		Components struct{ Schemas map[string]*schema }
	}
	if err := json.Unmarshal(newServer(t).do(t, request{path: "/openapi.json"}).body, &doc); err != nil {
		t.Fatal(err)
	}
	found := 0
	for route, methods := range doc.Paths {
		if !methods["get"].takes("situation") {
			continue
		}
		found++
		reply := methods["get"].Responses["200"].Content["application/json"].Schema
		if reply.Items != nil {
			reply = reply.Items
		}
		field := doc.Components.Schemas[path.Base(reply.Ref)].Properties["situation"]
		if field == nil || !field.ReadOnly || doc.Components.Schemas[path.Base(field.Ref)].Properties["conditions"] == nil {
			t.Errorf("the reply of %s has the situation %+v", route, field)
		}
	}
	if found != 10 {
		t.Errorf("%d routes take the parameter, want two for each of five kinds", found)
	}
}
