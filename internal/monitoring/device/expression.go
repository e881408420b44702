package device

import (
	"encoding/hex"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/internal/text/lazy"
)

const maxExpression = 500 // bytes

// value is a variable's text together with its number. The zero value is missing.
type value struct {
	text    string
	number  float64
	numeric bool
	// label is the name that a MIB gives the number.
	label string
}

// leadingNumber lets texts such as "41 C" and "12%" count as numbers, but not versions or addresses.
var leadingNumber = lazy.MustCompile(`^([-+]?\d+(?:\.\d+)?)(?:[^.\d]|$)`)

func textValue(text string) value {
	v := value{text: strings.TrimSpace(text)}
	if m := leadingNumber().FindStringSubmatch(v.text); m != nil {
		v.number, _ = strconv.ParseFloat(m[1], 64) // too many digits give infinity
		v.numeric = !math.IsInf(v.number, 0)
	}
	return v
}

func numberValue(n float64) value {
	if math.IsNaN(n) || math.IsInf(n, 0) {
		return value{}
	}
	return value{text: strconv.FormatFloat(n, 'f', -1, 64), number: n, numeric: true}
}

func truthValue(b bool) value {
	if b {
		return numberValue(1)
	}
	return numberValue(0)
}

func (v value) missing() bool { return v.text == "" }

func (v value) holds() bool { return v.numeric && v.number != 0 || !v.numeric && !v.missing() }

// float is NaN for a value without a number, which arithmetic passes on.
func (v value) float() float64 {
	if !v.numeric {
		return math.NaN()
	}
	return v.number
}

// expression computes a value from a row.
type expression func(row) value

// builder compiles the expressions of one source. They have Go's syntax.
type builder struct {
	columns  map[string]string
	used     []string // columns that are read at the row's own index
	patterns []string
}

func (b *builder) parse(field, text string) (expression, error) {
	if text == "" {
		return func(row) value { return value{} }, nil
	}
	if len(text) > maxExpression {
		return nil, invalidf("%s: is longer than %d bytes", field, maxExpression)
	}
	tree, err := parser.ParseExpr(text)
	if err != nil {
		return nil, invalidf("%s: %q is not a valid expression: %v", field, text, err)
	}
	e, err := b.build(tree)
	if err != nil {
		return nil, invalidf("%s: %v", field, err)
	}
	return e, nil
}

func (b *builder) build(node ast.Expr) (expression, error) {
	switch n := node.(type) {
	case *ast.ParenExpr:
		return b.build(n.X)
	case *ast.BasicLit:
		v, err := literal(n)
		return func(row) value { return v }, err
	case *ast.Ident:
		if b.columns[n.Name] != "" && !slices.Contains(b.used, n.Name) {
			b.used = append(b.used, n.Name)
		}
		return b.column(n.Name)
	case *ast.IndexExpr:
		return b.lookup(n)
	case *ast.UnaryExpr:
		return b.unary(n)
	case *ast.BinaryExpr:
		return b.binary(n)
	case *ast.CallExpr:
		return b.call(n)
	}
	return nil, fmt.Errorf("the expression is not supported at character %d", node.Pos())
}

func literal(n *ast.BasicLit) (value, error) {
	if n.Kind == token.STRING {
		text, err := strconv.Unquote(n.Value)
		return value{text: text}, err
	}
	number, err := strconv.ParseFloat(n.Value, 64)
	if err != nil {
		return value{}, fmt.Errorf("%s is not a number, or a string in double quotes", n.Value)
	}
	return numberValue(number), nil
}

func (b *builder) column(name string) (expression, error) {
	switch {
	case name == "index":
		return func(r row) value { return textValue(r.index) }, nil
	case b.columns[name] == "":
		return nil, fmt.Errorf("%q is not in columns", name)
	}
	return func(r row) value { return r.get(name) }, nil
}

// lookup is column[index], which reads another row.
func (b *builder) lookup(n *ast.IndexExpr) (expression, error) {
	name, ok := n.X.(*ast.Ident)
	if !ok || b.columns[name.Name] == "" {
		return nil, fmt.Errorf("the [ at character %d does not follow a column", n.Lbrack)
	}
	index, err := b.build(n.Index)
	return func(r row) value { return textValue(r.columns[name.Name][index(r).text]) }, err
}

func (b *builder) unary(n *ast.UnaryExpr) (expression, error) {
	x, err := b.build(n.X)
	if n.Op == token.NOT {
		return func(r row) value { return truthValue(!x(r).holds()) }, err
	}
	if n.Op == token.SUB {
		return func(r row) value { return numberValue(-x(r).float()) }, err
	}
	return nil, fmt.Errorf("the operator %s is not supported", n.Op)
}

func equal(x, y value) bool {
	if x.numeric && y.numeric {
		return x.number == y.number
	}
	isLabel := func(number, text value) bool { return number.label != "" && strings.EqualFold(number.label, text.text) }
	return strings.EqualFold(x.text, y.text) || isLabel(x, y) || isLabel(y, x)
}

var operators = map[token.Token]func(x, y value) value{
	token.ADD:  func(x, y value) value { return numberValue(x.float() + y.float()) },
	token.SUB:  func(x, y value) value { return numberValue(x.float() - y.float()) },
	token.MUL:  func(x, y value) value { return numberValue(x.float() * y.float()) },
	token.QUO:  func(x, y value) value { return numberValue(x.float() / y.float()) },
	token.REM:  func(x, y value) value { return numberValue(math.Mod(x.float(), y.float())) },
	token.LSS:  func(x, y value) value { return truthValue(x.float() < y.float()) },
	token.LEQ:  func(x, y value) value { return truthValue(x.float() <= y.float()) },
	token.GTR:  func(x, y value) value { return truthValue(x.float() > y.float()) },
	token.GEQ:  func(x, y value) value { return truthValue(x.float() >= y.float()) },
	token.EQL:  func(x, y value) value { return truthValue(equal(x, y)) },
	token.NEQ:  func(x, y value) value { return truthValue(!equal(x, y)) },
	token.LAND: func(x, y value) value { return truthValue(x.holds() && y.holds()) },
	token.LOR:  func(x, y value) value { return truthValue(x.holds() || y.holds()) },
}

func (b *builder) binary(n *ast.BinaryExpr) (expression, error) {
	operate := operators[n.Op]
	if operate == nil {
		return nil, fmt.Errorf("the operator %s is not supported", n.Op)
	}
	x, err := b.build(n.X)
	if err != nil {
		return nil, err
	}
	y, err := b.build(n.Y)
	return func(r row) value { return operate(x(r), y(r)) }, err
}

// has is has(column, value), which searches all rows.
func (b *builder) has(n *ast.CallExpr) (expression, error) {
	name, ok := n.Args[0].(*ast.Ident)
	if !ok || b.columns[name.Name] == "" {
		return nil, fmt.Errorf("the call at character %d does not begin with a column", n.Pos())
	}
	wanted, err := b.build(n.Args[1])
	return func(r row) value {
		want := wanted(r)
		for _, text := range r.columns[name.Name] {
			if equal(textValue(strings.TrimPrefix(text, ".")), want) { // an OID may begin with a dot
				return truthValue(true)
			}
		}
		return truthValue(false)
	}, err
}

func (b *builder) call(n *ast.CallExpr) (expression, error) {
	if fmt.Sprint(n.Fun, len(n.Args)) == "has 2" {
		return b.has(n)
	}
	args := make([]expression, len(n.Args))
	for i, arg := range n.Args {
		var err error
		if args[i], err = b.build(arg); err != nil {
			return nil, err
		}
	}
	name, _ := n.Fun.(*ast.Ident)
	switch signature := fmt.Sprint(name, len(args)); {
	case signature == "pow 2":
		return func(r row) value { return numberValue(math.Pow(args[0](r).float(), args[1](r).float())) }, nil
	case signature == "only 2":
		return func(r row) value {
			if args[1](r).holds() {
				return args[0](r)
			}
			return value{}
		}, nil
	case signature == "bit 2":
		return func(r row) value { return truthValue(hasBit(args[0](r).text, args[1](r).float())) }, nil
	case signature == "match 2":
		return b.match(args[0], n.Args[1])
	case name != nil && name.Name == "first":
		return func(r row) (v value) {
			for i := 0; v.missing() && i < len(args); i++ {
				v = args[i](r)
			}
			return v
		}, nil
	}
	return nil, fmt.Errorf("the call at character %d is none of first(a, b, ...), only(value, condition), has(column, value), match(text, `pattern`), bit(octets, n) and pow(x, y)", n.Pos())
}

// hasBit reads an octet string in hexadecimal. Bit 0 is the highest of the first octet.
func hasBit(text string, bit float64) bool {
	octets, err := hex.DecodeString(strings.ReplaceAll(text, " ", ""))
	if err != nil || !(bit >= 0 && bit < float64(8*len(octets))) {
		return false
	}
	return octets[int(bit)/8]&(0x80>>(int(bit)%8)) != 0
}

// match gives the first group of a pattern, or without one the whole match.
func (b *builder) match(text expression, arg ast.Expr) (expression, error) {
	source, ok := arg.(*ast.BasicLit)
	if !ok || source.Kind != token.STRING {
		return nil, fmt.Errorf("the pattern at character %d is not a string", arg.Pos())
	}
	v, _ := literal(source) // the caller has built it
	if err := compiled.Check(v.text); err != nil {
		return nil, err
	}
	pattern, err := compiled.Regexp(v.text)
	b.patterns = append(b.patterns, v.text)
	return func(r row) value {
		subject := text(r).text
		groups := compiled.Groups(subject, r.search.Find(pattern, subject))
		if len(groups) == 0 {
			return value{}
		}
		return textValue(groups[min(1, len(groups)-1)])
	}, err
}
