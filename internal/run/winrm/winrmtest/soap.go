package winrmtest

import (
	"context"
	"encoding/xml"
	"fmt"
	"net/http"
	"path"
	"strconv"
	"strings"
)

const microsoft = "http://schemas.microsoft.com/wbem/wsman/1/"

type item struct {
	XMLName xml.Name
	Name    string `xml:",attr"`
	Command string `xml:"CommandId,attr"`
	End     bool   `xml:",attr"`
	Text    string `xml:",chardata"`
	Items   []item `xml:",any"`
}

func (i item) child(name string) item {
	for _, c := range i.Items {
		if c.XMLName.Local == name || c.Name == name {
			return c
		}
	}
	return item{}
}

type request struct {
	XMLName xml.Name `xml:"http://www.w3.org/2003/05/soap-envelope Envelope"`
	Header  struct {
		Action    string `xml:"http://schemas.xmlsoap.org/ws/2004/08/addressing Action"`
		ID        string `xml:"http://schemas.xmlsoap.org/ws/2004/08/addressing MessageID"`
		Resource  string `xml:"http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd ResourceURI"`
		Size      int    `xml:"http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd MaxEnvelopeSize"`
		Selectors item   `xml:"http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd SelectorSet"`
		Options   item   `xml:"http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd OptionSet"`
	}
	Body item
}

func fault(subcode string, code uint32, text string) string {
	return fmt.Sprintf(`<s:Fault><s:Code><s:Value>s:Receiver</s:Value><s:Subcode><s:Value>w:%s</s:Value></s:Subcode></s:Code><s:Reason><s:Text xml:lang="en-US">%s</s:Text></s:Reason>`+
		`<s:Detail><f:WSManFault xmlns:f="`+microsoft+`wsmanfault" Code="%d" Machine="win1"><f:Message>%[2]s</f:Message></f:WSManFault></s:Detail></s:Fault>`, subcode, text, code)
}

func (s *Server) soap(ctx context.Context, doc []byte) (status int, reply []byte) {
	var r request
	if xml.Unmarshal(doc, &r) != nil {
		return http.StatusBadRequest, nil
	}
	body := fault("TimedOut", 0x80338029, "The operation timed out.")
	if s.Busy == nil || !s.Busy(path.Base(r.Header.Action)) {
		status, body = s.act(ctx, &r, len(doc))
	}
	if s.Drop != nil && s.Drop(path.Base(r.Header.Action)) {
		panic(http.ErrAbortHandler)
	}
	if strings.HasPrefix(body, "<s:Fault>") {
		status = http.StatusInternalServerError
	}
	return status, fmt.Appendf(nil, `<s:Envelope xmlns:s="http://www.w3.org/2003/05/soap-envelope" xmlns:a="http://schemas.xmlsoap.org/ws/2004/08/addressing" `+
		`xmlns:x="http://schemas.xmlsoap.org/ws/2004/09/transfer" xmlns:n="http://schemas.xmlsoap.org/ws/2004/09/enumeration" `+
		`xmlns:w="http://schemas.dmtf.org/wbem/wsman/1/wsman.xsd" xmlns:rsp="`+microsoft+`windows/shell">`+
		`<s:Header><a:Action>%sResponse</a:Action><a:RelatesTo>%s</a:RelatesTo></s:Header><s:Body>%s</s:Body></s:Envelope>`, r.Header.Action, r.Header.ID, body)
}

func (s *Server) act(ctx context.Context, r *request, size int) (status int, body string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	action, resource := path.Base(r.Header.Action), strings.TrimPrefix(r.Header.Resource, microsoft)
	s.counts[action]++
	switch limit, _ := strconv.Atoi(s.Settings["MaxEnvelopeSizekb"]); {
	case size > limit<<10:
		return http.StatusRequestEntityTooLarge, ""
	case r.Header.Size > limit<<10:
		body = fault("EncodingLimit", 0x80338048, "The envelope size is too large.")
	case r.Body.child("Identify").XMLName.Space != "":
		body = instance("IdentifyResponse", r.Body.child("Identify").XMLName.Space, map[string]string{"ProductVendor": "Simulated", "ProductVersion": "Stack: 3.0"})
	case s.Filtered:
		body = fault("AccessDenied", 5, "Access is denied.")
	case resource == "windows/shell/cmd":
		body = s.shellAction(ctx, action, r)
	case strings.HasPrefix(resource, "config"):
		body = s.configure(resource, r)
	default:
		body = s.wmi(action, r)
	}
	return http.StatusOK, body
}
