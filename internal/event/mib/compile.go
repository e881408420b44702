package mib

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

const (
	maxDepth  = 128     // of an OID, and of types that refer to types
	maxLabels = 500_000 // of all objects in one upload
)

// File is the text of one or more modules.
type File struct {
	Name string `json:"name" maxLength:"4096"`
	Text string `json:"text"`
}

// Report describes an uploaded module.
type Report struct {
	Module  string   `json:"module"`
	Names   int      `json:"names"`
	Traps   int      `json:"traps"`
	Missing []string `json:"missing_imports,omitempty" doc:"Imported modules that are not known. No OID needs them, but labels of values may."`
}

// scope is what one module defines.
type scope struct {
	*source
	symbols map[string]*definition
}

type compiler struct {
	scopes  map[string]*scope
	builtin map[string]*scope // by symbol
	owners  map[string][]*scope
	labels  int
}

// Compile compiles files in any order. They may import from each other, from the stored
// modules and from the built-in ones. An error names the file and line.
func Compile(files []File, stored []Module) (modules []Module, reports []Report, err error) {
	c := compiler{scopes: map[string]*scope{}, builtin: map[string]*scope{}, owners: map[string][]*scope{}}
	for _, m := range builtin() {
		s := c.add(m.source())
		for name := range s.symbols {
			c.builtin[name] = s
		}
	}
	for _, m := range stored {
		c.add(m.source())
	}
	var uploaded []*scope
	for _, f := range files {
		sources, err := parse(f)
		if err != nil {
			return nil, nil, err
		}
		for _, s := range sources {
			if old := c.scopes[s.name]; old != nil && old.file != "" {
				if slices.EqualFunc(old.definitions, s.definitions, sameOID) { // files often embed their imports
					continue
				}
				return nil, nil, futago.Errorf(futago.CodeInvalid, "%s and %s define %s differently", old.file, s.file, s.name).WithAction("upload only one of them")
			}
			uploaded = append(uploaded, c.add(s))
		}
	}
	for _, s := range c.scopes {
		for name := range s.symbols {
			c.owners[name] = append(c.owners[name], s)
		}
	}
	for _, s := range uploaded {
		m, err := c.module(s)
		if err != nil {
			return nil, nil, err
		}
		modules, reports = append(modules, m), append(reports, Report{m.Name, len(m.Objects), m.Traps(), c.missing(s)})
	}
	return modules, reports, nil
}

func sameOID(a, b *definition) bool {
	return a.text == b.text && a.parent == b.parent && slices.Equal(a.path, b.path)
}

func (m *Module) source() *source {
	s := &source{name: m.Name, types: map[string]syntax{}}
	for _, o := range m.Objects {
		s.definitions = append(s.definitions, &definition{text: o.Name, path: []string{o.OID}})
	}
	for name, labels := range m.Types {
		s.types[name] = syntax{labels: labels}
	}
	return s
}

func (c *compiler) add(src *source) *scope {
	s := &scope{src, map[string]*definition{}}
	for _, d := range slices.Backward(src.definitions) { // the first of duplicates wins
		s.symbols[d.text] = d
	}
	c.scopes[s.name] = s
	return s
}

func (c *compiler) missing(s *scope) []string {
	names := map[string]bool{}
	for _, from := range s.imports {
		if c.scopes[from.text] == nil {
			names[from.text] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func (c *compiler) module(s *scope) (Module, error) {
	m := Module{Name: s.name, Types: map[string]Labels{}}
	for _, d := range s.definitions {
		oid, err := c.oid(s, d)
		if err != nil {
			return m, err
		}
		o := Object{Name: d.text, OID: oid, Trap: d.trap, Labels: c.enumeration(s, d.syntax), Format: c.format(s, d.syntax)}
		o.NoReading = o.Labels != nil && d.access != "" && d.access != "read-only"
		m.Objects = append(m.Objects, o)
	}
	for name, t := range s.types {
		if labels := c.enumeration(s, t); labels != nil {
			m.Types[name] = labels
		}
	}
	if c.labels > maxLabels {
		return m, futago.Errorf(futago.CodeInvalid, "%s: the upload has more than %d labels of values", s.file, maxLabels).WithAction("upload fewer files at a time")
	}
	return m, nil
}

// owner finds the module of a symbol. A forgotten import is tolerated if it is unambiguous.
func (c *compiler) owner(s *scope, name string) *scope {
	from, imported := s.imports[name]
	for _, candidate := range []*scope{s, c.scopes[from.text], c.builtin[name]} {
		if candidate != nil && candidate.symbols[name] != nil {
			return candidate
		}
	}
	if owners := c.owners[name]; len(owners) == 1 && (!imported || c.scopes[from.text] != nil) {
		return owners[0]
	}
	return nil
}

func (c *compiler) oid(s *scope, d *definition) (string, error) {
	var path []string
	for at, link, depth := s, d, 0; depth < maxDepth && len(path)+len(link.path) <= maxDepth; depth++ {
		path = slices.Concat(link.path, path)
		if link.parent == "" {
			return strings.Join(path, "."), nil
		}
		next := c.owner(at, link.parent)
		if next == nil {
			return "", c.undefined(at, link)
		}
		at, link = next, next.symbols[link.parent]
	}
	return "", errorAt(s.file, d.line, "the OID of "+d.text+" is circular or too long")
}

func (c *compiler) undefined(s *scope, d *definition) error {
	from, imported := s.imports[d.parent]
	if !imported {
		return errorAt(s.file, d.line, fmt.Sprintf("%s needs %s, which is neither defined nor imported", d.text, d.parent))
	}
	needed := append(c.missing(s), from.text)
	slices.Sort(needed)
	return errorAt(s.file, from.line, fmt.Sprintf("missing import: %s needs %s from %s", d.text, d.parent, from.text)).
		WithAction("upload it together with %s", strings.Join(slices.Compact(needed), ", "))
}

func (c *compiler) enumeration(s *scope, t syntax) Labels {
	for depth := 0; t.labels == nil && t.base != "" && depth < maxDepth; depth++ {
		s = cmp.Or(c.scopes[s.imports[t.base].text], s)
		t = s.types[t.base]
	}
	c.labels += len(t.labels)
	return t.labels
}
