package mib

import (
	"slices"
	"strconv"
	"strings"
)

// source is a parsed module. The parser reads only what names an OID or a value, so faults
// in the other clauses do not matter. Full SMI parsers reject many vendors' files for them.
type source struct {
	name, file  string
	imports     map[string]token // the module of each symbol
	definitions []*definition
	types       map[string]syntax
}

type definition struct {
	token
	parent string // empty if path starts at the root
	path   []string
	trap   bool
	syntax syntax
	access string
}

// syntax is an enumeration or the name of another type.
type syntax struct {
	base   string
	labels Labels
}

var macros = []string{
	"OBJECT-TYPE", "OBJECT-IDENTITY", "MODULE-IDENTITY", "NOTIFICATION-TYPE", "TRAP-TYPE",
	"OBJECT-GROUP", "NOTIFICATION-GROUP", "MODULE-COMPLIANCE", "AGENT-CAPABILITIES",
}

type parser struct {
	tokens []token
	*source
}

func (p *parser) peek(i int) string {
	if i >= len(p.tokens) {
		return ""
	}
	return p.tokens[i].text
}

func (p *parser) skip(n int) { p.tokens = p.tokens[min(n, len(p.tokens)):] }

func (p *parser) skipPast(text string) {
	for p.peek(0) != text && p.peek(0) != "" {
		p.skip(1)
	}
	p.skip(1)
}

func isNumber(s string) bool {
	_, err := strconv.ParseUint(s, 10, 32)
	return err == nil
}

func isName(s string) bool { return s != "" && isWord(s[0]) && strings.Trim(s, "-0123456789") != "" }

func (p *parser) atDefinition() bool {
	return isName(p.peek(0)) && (slices.Contains(macros, p.peek(1)) && p.peek(2) != "MACRO" ||
		p.peek(0) != "SYNTAX" && p.peek(1) == "OBJECT" && p.peek(2) == "IDENTIFIER" && slices.Contains([]string{"::=", ":", "=", "{"}, p.peek(3)))
}

func parse(f File) (modules []*source, err error) {
	var p parser
	p.tokens, err = lex(f)
	for err == nil && len(p.tokens) > 0 {
		switch word := p.peek(0); {
		case p.atHeader():
			p.source = &source{name: word, file: f.Name, imports: map[string]token{}, types: map[string]syntax{}}
			modules = append(modules, p.source)
			p.skipPast("::=")
		case p.source == nil:
			p.skip(1)
		case word == "END":
			p.source = nil
		case word == "IMPORTS":
			p.importList()
		case word == "EXPORTS":
			p.skipPast(";")
		case p.peek(1) == "MACRO":
			p.skipPast("END")
		case p.atDefinition(), isName(word) && p.peek(1) == "::=" && p.peek(2) == "{":
			err = p.definition()
		case isName(word) && p.peek(1) == "::=":
			p.skip(2)
			if p.peek(0) == "TEXTUAL-CONVENTION" {
				p.skipPast("SYNTAX")
			}
			p.types[word] = p.syntax()
		case word == "::=":
			err = errorAt(f.Name, p.tokens[0].line, "this assignment belongs to no known kind of definition")
		default:
			p.skip(1)
		}
	}
	if err == nil && modules == nil {
		err = errorAt(f.Name, 1, "not a MIB file: NAME DEFINITIONS ::= BEGIN is missing")
	}
	return modules, err
}

// atHeader recognises "NAME DEFINITIONS", with an optional OID between the two.
func (p *parser) atHeader() bool {
	i := 1
	if p.source == nil && p.peek(1) == "{" {
		for i < maxDepth && p.peek(i-1) != "}" {
			i++
		}
	}
	return isName(p.peek(0)) && p.peek(i) == "DEFINITIONS"
}

// importList stops after the last FROM, so the semicolon and commas are optional.
func (p *parser) importList() {
	p.skip(1)
	for i := 0; p.peek(i) == "," || isName(p.peek(i)) && p.peek(i) != "IMPORTS"; i++ {
		if p.peek(i) == "FROM" && isName(p.peek(i+1)) {
			for _, symbol := range p.tokens[:i] {
				p.imports[symbol.text] = p.tokens[i+1]
			}
			p.skip(i + 2)
			i = -1
		}
	}
}

func (p *parser) syntax() syntax {
	s := syntax{base: p.peek(0)}
	p.skip(1)
	if p.peek(0) != "{" || s.base == "BITS" {
		return s
	}
	for p.skip(1); p.peek(1) == "(" && p.peek(3) == ")"; {
		if s.labels == nil {
			s.labels = Labels{}
		}
		s.labels[p.peek(2)] = p.peek(0)
		for p.skip(4); p.peek(0) == ","; {
			p.skip(1)
		}
	}
	return s
}

func (p *parser) definition() error {
	d, macro := &definition{token: p.tokens[0]}, p.peek(1)
	d.trap = macro == "TRAP-TYPE" || macro == "NOTIFICATION-TYPE"
	for p.skip(1); p.peek(0) != "::="; {
		word := p.peek(0)
		if word == "" || p.atDefinition() {
			return errorAt(p.file, d.line, d.text+" has no ::= with its OID")
		}
		p.skip(1)
		switch {
		case word == "SYNTAX" && macro == "OBJECT-TYPE":
			d.syntax = p.syntax()
		case word == "ACCESS" || word == "MAX-ACCESS":
			d.access = p.peek(0)
		case word == "ENTERPRISE" && !p.oid(d):
			d.parent = p.peek(0)
		}
	}
	line := p.tokens[0].line
	p.skip(1)
	switch {
	case macro == "TRAP-TYPE" && isNumber(p.peek(0)) && (d.parent != "" || d.path != nil):
		d.trapNumber(p.peek(0))
	case !p.oid(d):
		return errorAt(p.file, line, "the OID of "+d.text+" is not valid")
	}
	p.definitions = append(p.definitions, d)
	return nil
}

// trapNumber maps an SNMPv1 trap to its OID (RFC 3584, section 3.1).
func (d *definition) trapNumber(number string) {
	if n, _ := strconv.Atoi(number); d.parent == "snmp" && d.path == nil {
		d.parent, d.path = "", []string{standardTraps + strconv.Itoa(n+1)}
	} else {
		d.path = append(d.path, "0", strconv.Itoa(n))
	}
}

// oid reads a value such as { parent 1 2 } or { iso(1) org(3) 6 }.
func (p *parser) oid(d *definition) bool {
	if p.peek(0) != "{" {
		return false
	}
	d.parent, d.path = "", nil
	for p.skip(1); p.peek(0) != "}"; p.skip(1) {
		word := p.peek(0)
		if p.peek(1) == "(" && p.peek(3) == ")" {
			word = p.peek(2)
			p.skip(3)
		}
		switch n, err := strconv.ParseUint(word, 10, 32); {
		case err == nil:
			d.path = append(d.path, strconv.FormatUint(n, 10))
		case word == "," || word == ".":
		case isName(word) && d.path == nil: // of several names, the last is the parent
			d.parent = word
		default:
			return false
		}
	}
	return d.parent != "" || d.path != nil
}
