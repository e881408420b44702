package text

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/event/trapview"
	"github.com/futago/futago/internal/futago"
)

// MaxClauses bounds a query: what goes beyond is ignored.
const MaxClauses = 16

// Clause asks for tokens that follow each other without a gap in one field.
type Clause struct {
	Tokens []string
	// Prefix says that the last token may go on.
	Prefix bool
	// Infix says that the first token may begin inside a word.
	Infix bool
	// Not says that the tokens must be missing.
	Not bool
	// Or makes the clause an alternative to the one before it.
	Or bool
}

// Query is what the operator typed: each clause, or one of its alternatives, must hold. The empty query
// finds everything. No input is an error.
type Query []Clause

// Parse reads words, "quoted phrases", a trailing * for a prefix, a leading * for a part of a
// word, - or NOT to exclude, and OR between alternatives. None of these has a meaning within quotes.
// A word that falls into several tokens (eth0/1) is a phrase of them. A quote that is
// not closed ends with the text.
func Parse(s string) Query {
	var q Query
	var or, not bool
	for s = strings.TrimSpace(s); s != "" && len(q) < MaxClauses; {
		var t term
		t, s = cutTerm(s)
		isOperator := t == term{text: t.text} && s != "" && !not
		switch {
		case isOperator && t.text == "NOT":
			not = true
		case isOperator && len(q) > 0 && (t.text == "OR" || t.text == "AND"):
			or = t.text == "OR"
		default:
			if c, ok := clause(t.text, t.prefix || t.infix); ok {
				c.Infix, c.Not, c.Or = t.infix, not || t.not, or
				q = append(q, c)
			}
			or, not = false, false
		}
	}
	return q
}

// term is a word or a quoted phrase with the marks around it.
type term struct {
	text                       string
	not, infix, quoted, prefix bool
}

// cutTerm reads the first term of a text that has no space around it.
func cutTerm(s string) (t term, rest string) {
	if !strings.HasPrefix(s, "--") { // that is the name of an option
		s, t.not = strings.CutPrefix(s, "-")
	}
	s, t.infix = strings.CutPrefix(s, "*")
	s, t.quoted = strings.CutPrefix(s, `"`)
	if t.quoted {
		t.text, rest, _ = strings.Cut(s, `"`)
		rest, t.prefix = strings.CutPrefix(rest, "*")
		return t, strings.TrimSpace(rest)
	}
	end := strings.IndexFunc(s, func(r rune) bool { return unicode.IsSpace(r) || r == '"' })
	if end < 0 {
		end = len(s)
	}
	t.text, t.prefix = strings.CutSuffix(s[:end], "*")
	return t, strings.TrimSpace(s[end:])
}

// Terms returns each clause together with its alternatives.
func (q Query) Terms() (terms []Query) {
	for start, end := 0, 1; start < len(q); end++ {
		if end == len(q) || !q[end].Or {
			terms, start = append(terms, q[start:end]), end
		}
	}
	return terms
}

// required returns the clauses that every match has.
func (q Query) required() (list Query) {
	for _, alternatives := range q.Terms() {
		if len(alternatives) == 1 && !alternatives[0].Not {
			list = append(list, alternatives[0])
		}
	}
	return list
}

func clause(s string, prefix bool) (Clause, bool) {
	var c Clause
	Tokens(s, nil, func(t []byte) { c.Tokens = append(c.Tokens, string(t)) })
	if len(c.Tokens) == 0 {
		return c, false
	}
	last := c.Tokens[len(c.Tokens)-1]
	r, n := utf8.DecodeRuneInString(last)
	switch {
	case CJK(r) && n == len(last):
		// The last character of a run: in the text the run may go on, so that
		// this is the beginning of a pair there. After a pair it says nothing
		// that the pair does not.
		if k := len(c.Tokens) - 1; k > 0 && strings.HasSuffix(c.Tokens[k-1], last) && pair(c.Tokens[k-1]) {
			c.Tokens = c.Tokens[:k]
		} else {
			c.Prefix = true
		}
	case !CJK(r) && prefix:
		c.Prefix = true
	}
	return c, true
}

func pair(tok string) bool {
	r, n := utf8.DecodeRuneInString(tok)
	return CJK(r) && n < len(tok)
}

// Matcher decides whether a trap matches a query. It is for one goroutine.
type Matcher struct {
	q        Query
	required Query
	names    *mib.Table // of uploaded MIBs, or nil
	missing  []bool
	left     int
	doc      []byte // tokens of one field, one after the other
	ends     []int
	scratch  []byte
	// addresses says that a clause could be part of one.
	addresses bool
	// phrases says that a clause could span the tag and the text of a syslog message, as a list shows them.
	phrases bool
}

// NewMatcher makes a matcher for q. names may be nil.
func NewMatcher(q Query, names *mib.Table) *Matcher {
	m := &Matcher{q: q, names: names, required: q.required(), missing: make([]bool, len(q))}
	for _, c := range q {
		m.addresses = m.addresses || inAddress(strings.Join(c.Tokens, ""))
		m.phrases = m.phrases || len(c.Tokens) > 1
	}
	return m
}

func (m *Matcher) fields(t *futago.Trap, visit func(string)) {
	fields(t, visit, m.addresses)
	if m.names != nil && t.SNMP != nil {
		visit(m.names.Line(t.SNMP))
	}
}

// Match reports whether the query holds for the trap. A clause may be found in any field.
func (m *Matcher) Match(t *futago.Trap) bool {
	m.left = len(m.q)
	for i := range m.missing {
		m.missing[i] = true
	}
	if m.left == 0 {
		return true
	}
	if m.lacks(t) {
		return false
	}
	m.fields(t, m.field)
	if m.phrases && m.left > 0 && t.Syslog != nil {
		m.field(trapview.Line(t))
	}
	holds := true // the term so far
	for i, c := range m.q {
		if !c.Or && !holds {
			return false
		}
		holds = c.Or && holds || m.missing[i] == c.Not
	}
	return holds
}

func (m *Matcher) field(s string) {
	if m.left == 0 || s == "" {
		return
	}
	m.doc, m.ends = m.doc[:0], m.ends[:0]
	m.scratch = Tokens(s, m.scratch, func(t []byte) {
		m.doc = append(m.doc, t...)
		m.ends = append(m.ends, len(m.doc))
	})
	for i := range m.q {
		if m.missing[i] && m.find(&m.q[i]) {
			m.missing[i] = false
			m.left--
		}
	}
}

// lacks reports whether a token is surely in no field. That costs less than the trap's tokens.
func (m *Matcher) lacks(t *futago.Trap) bool {
	if len(m.required) == 0 {
		return false
	}
	m.doc = m.doc[:0]
	m.fields(t, func(s string) { m.doc = append(append(m.doc, s...), ' ') })
	if ascii := lowerASCII(m.doc); !ascii && !plain(string(m.doc)) {
		return false
	}
	absent := func(token string) bool { return !bytes.Contains(m.doc, []byte(token)) }
	return slices.ContainsFunc(m.required, func(c Clause) bool { return slices.ContainsFunc(c.Tokens, absent) })
}

// lowerASCII folds A to Z, eight bytes at a time, and reports whether all bytes are ASCII.
func lowerASCII(b []byte) bool {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	var all uint64
	for ; len(b) >= 8; b = b[8:] {
		x := binary.LittleEndian.Uint64(b)
		low := x &^ high
		upper := (low + (0x80-'A')*ones) &^ (low + (0x7f-'Z')*ones) &^ x & high
		binary.LittleEndian.PutUint64(b, x|upper>>2)
		all |= x
	}
	for i, c := range b {
		if all |= uint64(c); 'A' <= c && c <= 'Z' {
			b[i] = c | 0x20
		}
	}
	return all&high == 0
}

func (m *Matcher) token(i int) []byte {
	if i == 0 {
		return m.doc[:m.ends[0]]
	}
	return m.doc[m.ends[i-1]:m.ends[i]]
}

func (m *Matcher) find(c *Clause) bool {
	for at := 0; at+len(c.Tokens) <= len(m.ends); at++ {
		if m.at(c, at) {
			return true
		}
	}
	return false
}

func (m *Matcher) at(c *Clause, at int) bool {
	last := len(c.Tokens) - 1
	for k, want := range c.Tokens {
		got := m.token(at + k)
		switch inside, open := k == 0 && c.Infix, k == last && c.Prefix; {
		case inside && open:
			return bytes.Contains(got, []byte(want))
		case open:
			return bytes.HasPrefix(got, []byte(want))
		case inside && bytes.HasSuffix(got, []byte(want)):
		case string(got) != want:
			return false
		}
	}
	return true
}

// Fields calls visit for every part of a trap that can be searched. The parts
// repeat each other to some degree: a message line holds most of them.
func Fields(t *futago.Trap, visit func(string)) { fields(t, visit, true) }

func fields(t *futago.Trap, visit func(string), respelled bool) {
	if visit(t.Message); respelled {
		addresses(t.Message, visit)
	}
	afterEscapes(t.Message, visit)
	visit(t.Host)
	if y := t.Syslog; y != nil {
		visit(y.App)
		visit(y.ProcID)
		visit(y.MsgID)
		for i := range y.StructuredData {
			visit(y.StructuredData[i].ID)
			for _, p := range y.StructuredData[i].Params {
				visit(p.Name)
				if visit(p.Value); respelled {
					addresses(p.Value, visit)
				}
			}
		}
	}
	if n := t.SNMP; n != nil {
		visit(standardNames().Line(n))
		visit(n.TrapOID)
		visit(n.Enterprise)
		visit(n.AgentAddress)
		for _, v := range n.Varbinds {
			visit(v.OID)
			visit(v.Value)
		}
	}
	if u := t.Custom; u != nil {
		visit(u.FacilityID)
		visit(u.Key)
		visit(u.Msg)
	}
	if o := t.Own; o != nil {
		visit(string(o.Member))
		visit(o.Topic)
	}
}

// afterEscapes visits a text without the escapes that rsyslog writes for control characters, such
// as #012, because each joins the word that follows it.
func afterEscapes(s string, visit func(string)) {
	const escape = len("#012")
	var cleaned []byte
	for at := strings.Index(s, "#0"); at >= 0 && at+escape <= len(s); at = strings.Index(s, "#0") {
		end := at + escape
		if '0' <= s[at+2] && s[at+2] <= '3' && '0' <= s[at+3] && s[at+3] <= '7' {
			cleaned = append(append(cleaned, s[:at]...), ' ')
		} else {
			end = at + len("#0")
			cleaned = append(cleaned, s[:end]...)
		}
		s = s[end:]
	}
	if cleaned != nil {
		visit(string(cleaned) + s)
	}
}
