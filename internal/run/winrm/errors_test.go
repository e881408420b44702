package winrm

import (
	"strings"
	"testing"
)

func TestFaultOfProvider(t *testing.T) {
	fault, err := parse([]byte(`<Fault><Reason><Text></Text></Reason><Detail><WSManFault Code="2147749902"><Message>
		<ProviderFault provider="WMI Provider"><WSManFault Code="2147749902"><Machine>win1</Machine><Message>Invalid namespace </Message></WSManFault>
		<ExtendedError><Operation>Connect</Operation></ExtendedError></ProviderFault></Message></WSManFault></Detail></Fault>`))
	if err != nil {
		t.Fatal(err)
	}
	if text := faultError(fault.find("Fault")).Error(); !strings.Contains(text, "Invalid namespace (") {
		t.Errorf("got %s", text)
	}
}
