package winrm

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Limits of an enumeration.
const (
	pageSize       = 200
	maxObjects     = 10_000
	maxResultBytes = 16 << 20
)

// Property is a named value. An array repeats the name, and nested names are joined with dots.
type Property struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Object is a WMI instance or a group of settings, without its null properties.
type Object []Property

// Get returns the first value of a property, ignoring the name's case.
func (o Object) Get(name string) (value string, found bool) {
	if i := slices.IndexFunc(o, func(p Property) bool { return strings.EqualFold(p.Name, name) }); i >= 0 {
		return o[i].Value, true
	}
	return "", false
}

func flatten(e *element, prefix string) Object {
	o := Object{}
	for _, child := range e.all() {
		switch name := fmt.Sprintf("%.256s", prefix+child.Name.Local); {
		case child.attribute("nil") == "true":
		case len(child.children) == 0:
			o = append(o, Property{name, child.value()})
		case child.children[0].Name.Space == "http://schemas.dmtf.org/wbem/wscim/1/common", // a time or an interval
			len(child.children) == 1 && slices.Contains([]string{"Datetime", "Interval"}, child.children[0].Name.Local): // the same in a named column
			o = append(o, Property{name, child.children[0].value()})
		default:
			o = append(o, flatten(child, name+".")...)
		}
	}
	return o
}

// locate reads a resource as winrm.cmd does: an alias or URI, then ?Name=Value+Name=Value.
// A bare name is a class of root/cimv2.
func locate(resource string) (m message, _ error) {
	path, query, _ := strings.Cut(resource, "?")
	switch alias, rest, nested := strings.Cut(path, "/"); {
	case !nested && path != "":
		m.resource = nsMicrosoft + "wmi/root/cimv2/" + path
	case alias == "wmicimv2":
		m.resource = nsMicrosoft + "wmi/root/cimv2/" + rest
	case alias == "wmi":
		m.resource = nsMicrosoft + path
	case alias == "winrm":
		m.resource = nsMicrosoft + rest
	case alias == "http:":
		m.resource = path
	default:
		return m, futago.Errorf(futago.CodeInvalid, "%q is not a valid resource", resource).WithAction("write it like winrm/config or Win32_Service?Name=Spooler")
	}
	m.selectors = map[string]string{}
	for selector := range strings.FieldsFuncSeq(query, func(r rune) bool { return r == '+' }) {
		name, value, ok := strings.Cut(selector, "=")
		value, err := url.PathUnescape(value)
		if !ok || err != nil {
			return m, futago.Errorf(futago.CodeInvalid, "selector %q is not NAME=VALUE", selector).WithAction("in a value, write + as %%2B and %% as %%25")
		}
		m.selectors[name] = value
	}
	return m, nil
}

// Identify returns the host's protocol and product versions.
func (c *Client) Identify(ctx context.Context) (Object, error) {
	body, err := c.send(ctx, []byte(envelopeStart+`<s:Header/><s:Body><Identify xmlns="http://schemas.dmtf.org/wbem/wsman/identity/1/wsmanidentity.xsd"/></s:Body></s:Envelope>`))
	return flatten(body.find("*"), ""), err
}

func (c *Client) operate(ctx context.Context, m message, action, body string) (*element, error) {
	m.action, m.body = action, body
	reply, err := c.call(ctx, m)
	if reply.find("*") == nil {
		return nil, cmp.Or(err, badReply("the reply is empty"))
	}
	return reply.find("*"), nil
}

// Get reads one resource.
func (c *Client) Get(ctx context.Context, resource string) (Object, error) {
	m, err := locate(resource)
	if err != nil {
		return nil, err
	}
	e, err := c.operate(ctx, m, nsTransfer+"/Get", "")
	return flatten(e, ""), err
}

var identifier = regexp.MustCompile(`^[A-Za-z_]\w*$`)

func document(namespace, root string, values Object) (string, error) {
	var b []byte
	for _, p := range append(Object{{Name: root}}, values...) {
		if !identifier.MatchString(p.Name) {
			return "", futago.Errorf(futago.CodeInvalid, "%q is not a valid name", p.Name)
		}
	}
	for _, p := range values {
		b = fmt.Appendf(b, "<p:%s>%s</p:%[1]s>", p.Name, escape(p.Value))
	}
	return fmt.Sprintf(`<p:%s xmlns:p="%s">%s</p:%[1]s>`, root, escape(namespace), b), nil
}

// Set changes settings of winrm/config or a resource below it, and returns the result.
func (c *Client) Set(ctx context.Context, resource string, values Object) (Object, error) {
	m, err := locate(resource)
	if err != nil || len(values) == 0 || !strings.HasPrefix(strings.ToLower(m.resource), nsMicrosoft+"config") {
		return nil, cmp.Or[error](err, futago.Errorf(futago.CodeInvalid, "set needs values, and a resource in winrm/config"))
	}
	current, err := c.operate(ctx, m, nsTransfer+"/Get", "")
	if err != nil {
		return nil, err
	}
	var changes Object
	for _, p := range values {
		e := current.find(p.Name)
		if e == nil || len(e.children) > 0 || p.Name == "*" {
			return nil, futago.Errorf(futago.CodeInvalid, "%s has no setting %q", resource, p.Name).WithAction("for a nested setting, name its resource, such as winrm/config/service/auth")
		}
		changes = append(changes, Property{e.Name.Local, p.Value})
	}
	body, err := document(current.Name.Space, current.Name.Local, changes)
	if err != nil {
		return nil, err
	}
	e, err := c.operate(ctx, m, nsTransfer+"/Put", body)
	return flatten(e, ""), err
}

// Invoke calls a WMI method and returns its output parameters.
func (c *Client) Invoke(ctx context.Context, resource, method string, arguments Object) (Object, error) {
	m, err := locate(resource)
	if err != nil {
		return nil, err
	}
	body, err := document(m.resource, method+"_INPUT", arguments)
	if err != nil {
		return nil, err
	}
	e, err := c.operate(ctx, m, m.resource+"/"+method, body)
	return flatten(e, ""), err
}

// EscapeWQL escapes a value for a WQL string.
func EscapeWQL(value string) string {
	return strings.NewReplacer(`\`, `\\`, `'`, `\'`, `"`, `\"`).Replace(value)
}

// Query runs a WQL query. The default namespace is root/cimv2.
func (c *Client) Query(ctx context.Context, namespace, wql string) (objects []Object, _ error) {
	m := message{resource: nsMicrosoft + "wmi/" + strings.ReplaceAll(cmp.Or(namespace, "root/cimv2"), `\`, "/") + "/*"}
	page, err := c.operate(ctx, m, nsEnumeration+"/Enumerate", fmt.Sprintf(
		`<n:Enumerate><w:OptimizeEnumeration/><w:MaxElements>%d</w:MaxElements><w:Filter Dialect="`+nsMicrosoft+`WQL">%s</w:Filter></n:Enumerate>`, pageSize, escape(wql)))
	for size, cursor := 0, ""; err == nil; {
		for _, item := range page.find("Items").all() {
			o := flatten(item, "")
			for _, p := range o {
				size += len(p.Name) + len(p.Value) + 32
			}
			objects = append(objects, o)
		}
		if page.find("EndOfSequence") != nil {
			return objects, nil
		}
		cursor = cmp.Or(page.find("EnumerationContext").value(), cursor)
		position := "<n:EnumerationContext>" + escape(cursor) + "</n:EnumerationContext>"
		if len(objects) >= maxObjects || size > maxResultBytes {
			_, _ = c.operate(ctx, m, nsEnumeration+"/Release", "<n:Release>"+position+"</n:Release>") // otherwise it expires
			return nil, futago.Errorf(futago.CodeInvalid, "the result exceeds %d objects or %d MiB", maxObjects, maxResultBytes>>20).WithAction("narrow the query")
		}
		page, err = c.operate(ctx, m, nsEnumeration+"/Pull", fmt.Sprintf("<n:Pull>%s<n:MaxElements>%d</n:MaxElements></n:Pull>", position, pageSize))
		if timedOut(err) {
			err = nil
		}
	}
	return nil, err
}
