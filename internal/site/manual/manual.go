// Package manual renders and searches the embedded manual.
package manual

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	"github.com/yuin/goldmark/v2/renderer/html"
	"github.com/yuin/goldmark/v2/text"
)

// Path is where the console serves the manual.
const Path = "/docs"

// Page is one rendered page.
type Page struct {
	Name, Title string
	// File is its source, below docs.
	File string
	// HTML has none of the source's own: the renderer leaves that out.
	HTML     string
	Sections []Section
	// Links are those to the manual, as in the source.
	Links []string
}

// Section is a heading with the text up to the next.
type Section struct{ Anchor, Heading, Text string }

// pages renders each file when it is first needed.
var pages = sync.OnceValue(func() map[string]func() *Page {
	all := map[string]func() *Page{}
	for _, file := range files() {
		all[file] = sync.OnceValue(func() *Page { return render(file) })
	}
	return all
})

// Open returns a page, or nil. The empty name is the table of contents.
func Open(name string) *Page {
	page := pages()[FileOf(name)]
	if page == nil {
		return nil
	}
	return page()
}

func render(file string) *Page {
	source := File(file)
	tree := parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(source)
	p, anchors := &Page{Name: NameOf(file), File: file, Sections: []Section{{}}}, map[string]int{}
	for block := tree.FirstChild(); block != nil; block = block.NextSibling() {
		words := plainText(block, source)
		if block.Kind() != ast.KindHeading {
			p.Sections[len(p.Sections)-1].Text += words + " "
			continue
		}
		anchor := anchorOf(words, anchors)
		block.SetAttribute("id", text.NewMultiLineValueFromString(anchor, text.IdentityDecoder))
		p.Title = cmp.Or(p.Title, words)
		p.Sections = append(p.Sections, Section{Anchor: anchor, Heading: words})
	}
	p.Sections = p.Sections[1:]
	p.relink(tree, source)
	var out bytes.Buffer
	renderer := html.New(html.WithExtensions(extension.NewTableHTMLRenderer()))
	_ = renderer.Render(&out, source, tree) // writing to memory never fails
	p.HTML = strings.NewReplacer("<table>", `<div class="wide" tabindex="0"><table>`, "</table>", "</table></div>", "<pre>", `<pre tabindex="0">`).Replace(out.String())
	return p
}

// anchorOf names a heading as GitHub does, so that links work in both places.
func anchorOf(heading string, used map[string]int) string {
	anchor := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-', r == '_', unicode.IsLetter(r), unicode.IsDigit(r):
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
	used[anchor]++
	if used[anchor] > 1 {
		return anchor + "-" + strconv.Itoa(used[anchor]-1)
	}
	return anchor
}

func walk(tree ast.Node, visit func(ast.Node)) {
	_ = ast.Walk(tree, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // it returns only this function's error
		if entering {
			visit(n)
		}
		return ast.WalkContinue, nil
	})
}

func plainText(block ast.Node, source []byte) string {
	var b strings.Builder
	walk(block, func(n ast.Node) {
		_, isBlock := n.(ast.BlockNode)
		if isBlock {
			b.WriteByte(' ')
		}
		switch n := n.(type) {
		case *ast.Text:
			b.WriteString(n.Value.Value(source))
			if n.SoftLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.CodeSpan:
			b.WriteString(n.Value.Value(source))
		case *ast.CodeBlock:
			b.Write(n.Value.Bytes(source))
		}
	})
	return strings.Join(strings.Fields(b.String()), " ")
}

// relink points links to the console's paths. One to the source code, which an installation
// lacks, becomes its text.
func (p *Page) relink(tree ast.Node, source []byte) {
	var outside []*ast.Link
	walk(tree, func(n ast.Node) {
		switch n := n.(type) {
		case *ast.Image:
			n.Destination = destination(address(Resolve(p.File, n.Destination.Value(source))))
		case *ast.Link:
			target := n.Destination.Value(source)
			file, anchor := Resolve(p.File, target)
			switch {
			case strings.Contains(target, "://"):
			case file == "":
				outside = append(outside, n)
			default:
				p.Links = append(p.Links, target)
				n.Destination = destination(address(file, anchor))
			}
		}
	})
	for _, link := range outside {
		parent := link.Parent()
		for link.HasChildren() {
			parent.InsertBefore(link, link.FirstChild())
		}
		parent.RemoveChild(link)
	}
}

func destination(url string) text.SingleLineValue {
	return text.NewSingleLineValueFromString(url, text.IdentityDecoder)
}

func address(file, anchor string) string {
	if anchor == "" {
		return Path + "/" + NameOf(file)
	}
	return Path + "/" + NameOf(file) + "#" + anchor
}
