package snmptrap

import "testing"

func TestAppendText_OddBytes(t *testing.T) {
	for raw, want := range map[string]string{
		"Temperature is 45 \xb0C in rack 2":                  "Temperature is 45 °C in rack 2",
		"ディスク障害が発\xe7\x94":                                   "ディスク障害が発\ufffd",
		"fan\x01 has stopped":                                "fan\x01 has stopped",
		"no\u00a0break space":                                "no\u00a0break space",
		string(unhex(t, "836683428358834e8fe18a5194ad90b6")): "ディスク障害発生",
		string(unhex(t, "20010db8000000000000000000000001")): "0x20010db8000000000000000000000001",
		string(unhex(t, "07ea0b160a2020002b0900")):           "0x07ea0b160a2020002b0900",
		"PV\xa1bcd": "0x5056a1626364",
	} {
		if got, _ := appendText(nil, []byte(raw), ""); string(got) != want {
			t.Errorf("%q: got %q, want %q", raw, got, want)
		}
	}
}
