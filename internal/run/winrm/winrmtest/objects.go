package winrmtest

import (
	"crypto/rand"
	"fmt"
	"html"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

func (s *Server) applyDefaults() {
	settings := map[string]string{
		"MaxEnvelopeSizekb": "500", "service/AllowUnencrypted": "false", "winrs/MaxShellsPerUser": "30",
		"service/auth/Basic": "false", "service/auth/Negotiate": "true", "service/auth/Kerberos": "true",
	}
	maps.Copy(settings, s.Settings)
	s.Settings = settings
}

// instance nests the properties whose names contain slashes.
func instance(class, namespace string, properties map[string]string) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		text := html.EscapeString(properties[name])
		for _, part := range slices.Backward(strings.Split(name, "/")) {
			text = fmt.Sprintf("<p:%s>%s</p:%[1]s>", part, text)
		}
		b.WriteString(text)
	}
	return fmt.Sprintf(`<p:%s xmlns:p="%s">%s</p:%[1]s>`, class, namespace, &b)
}

func (s *Server) configure(resource string, r *request) string {
	prefix, visible := strings.TrimPrefix(resource+"/", "config/"), map[string]string{}
	for _, setting := range r.Body.child(path.Base(resource)).Items {
		if setting.XMLName.Space == r.Header.Resource {
			s.Settings[prefix+setting.XMLName.Local] = setting.Text
		}
	}
	for name, value := range s.Settings {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			visible[rest] = value
		}
	}
	return instance(path.Base(resource), r.Header.Resource, visible)
}

func (s *Server) wmi(action string, r *request) string {
	in := r.Body.child(action)
	cursor, prefix := in.child("EnumerationContext").Text, "n"
	rest, found := s.cursors[cursor]
	delete(s.cursors, cursor)
	switch {
	case action == "Release":
		return ""
	case action == "Enumerate" && !strings.HasPrefix(in.child("Filter").Text, "SELECT "):
		return fault("CannotProcessFilter", 0x80041017, "Invalid query")
	case action == "Enumerate":
		prefix = "w"
		if s.Query != nil {
			rest = s.Query(in.child("Filter").Text)
		}
	case action == "Pull" && !found:
		return fault("InvalidEnumerationContext", 0x80338040, "The enumeration context is not valid.")
	case action != "Pull": // an instance or a method, which returns its selectors and arguments
		out := map[string]string{"ReturnValue": "0"}
		for _, i := range r.Header.Selectors.Items {
			out[i.Name] = i.Text
		}
		for _, i := range r.Body.child(action + "_INPUT").Items {
			out[i.XMLName.Local] = i.Text
		}
		return instance(action+"_OUTPUT", r.Header.Resource, out)
	}
	var items strings.Builder
	for n, _ := strconv.Atoi(in.child("MaxElements").Text); n > 0 && len(rest) > 0; n, rest = n-1, rest[1:] {
		items.WriteString(instance("XmlFragment", r.Header.Resource, rest[0]))
	}
	cursor, end := "", "<"+prefix+":EndOfSequence/>"
	if len(rest) > 0 {
		cursor, end = rand.Text(), ""
		s.cursors[cursor] = rest
	}
	return fmt.Sprintf("<n:%sResponse><n:EnumerationContext>%s</n:EnumerationContext><%s:Items>%s</%[3]s:Items>%[5]s</n:%[1]sResponse>", action, cursor, prefix, &items, end)
}
