package winrm

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"regexp"
	"strings"
)

const maxDepth = 32

// element is an XML element. Its accessors accept nil, so that lookups can be chained.
type element struct {
	xml.StartElement
	text     []byte
	children []*element
}

// forbidden matches characters that occur in Windows strings, but not in XML 1.0.
var forbidden = regexp.MustCompile(`(?i)[\x00-\x08\x0b\x0c\x0e-\x1f\x{fffe}\x{ffff}]|&#x0*([0-8bcef]|1[0-9a-f]|fff[ef]);|&#0*([0-8]|1[124-9]|2\d|3[01]|6553[45]);`)

// parse returns an unnamed element whose children are the top-level elements.
func parse(doc []byte) (*element, error) {
	if root, err := parseStrictly(doc); err == nil {
		return root, nil
	}
	replacement := []byte("\uFFFD")
	return parseStrictly(forbidden.ReplaceAll(bytes.ToValidUTF8(doc, replacement), replacement))
}

func parseStrictly(doc []byte) (*element, error) {
	path := []*element{{}}
	for d := xml.NewDecoder(bytes.NewReader(doc)); len(path) <= maxDepth; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return path[0], nil
		} else if err != nil {
			return nil, err
		}
		switch parent := path[len(path)-1]; t := token.(type) {
		case xml.StartElement:
			e := &element{StartElement: t}
			parent.children, path = append(parent.children, e), append(path, e)
		case xml.EndElement:
			path = path[:len(path)-1]
		case xml.CharData:
			parent.text = append(parent.text, t...)
		}
	}
	return nil, errors.New("elements are nested too deeply")
}

func (e *element) all() []*element {
	if e == nil {
		return nil
	}
	return e.children
}

// find follows a path of local names, ignoring case as Windows does. * is the first child.
func (e *element) find(path ...string) *element {
	if len(path) == 0 {
		return e
	}
	for _, child := range e.all() {
		if path[0] == "*" || strings.EqualFold(child.Name.Local, path[0]) {
			return child.find(path[1:]...)
		}
	}
	return nil
}

func (e *element) value() string {
	if e == nil {
		return ""
	}
	return string(bytes.TrimSpace(e.text))
}

// innerText returns an element's text, or else that of its first descendant named Message, or else
// of any. Providers nest their own faults in that of WinRM.
func (e *element) innerText() (text string) {
	if e.value() != "" {
		return e.value()
	}
	for _, child := range e.all() {
		inner := child.innerText()
		if inner != "" && (text == "" || strings.EqualFold(child.Name.Local, "Message")) {
			text = inner
		}
	}
	return text
}

func (e *element) attribute(name string) string {
	if e != nil {
		for _, a := range e.Attr {
			if a.Name.Local == name {
				return a.Value
			}
		}
	}
	return ""
}

func escape(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(text)) // a Builder never fails
	return b.String()
}
