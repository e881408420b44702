#!/bin/bash
# Shows on the login screen why an unattended first boot failed, since nobody may be able to log in.
report=/etc/issue.d/futago-seed.issue
log=/var/log/cloud-init-output.log
problems=$(
	grep -qs 'Unhandled non-multipart' $log && echo 'user-data is unreadable: it must start with #cloud-config, and be in base64 as an OVF property.'
	grep -qs 'Failed loading yaml blob' $log && echo 'user-data or network-config is not valid YAML.'
	grep -qs 'Ignore network-config in wrong format' /var/log/cloud-init.log && echo 'The OVF property network-config is not YAML in base64.'
	grep -s '^futago: ' $log | tail -3
	python3 -c 'import json; print(*json.load(open("/run/cloud-init/result.json"))["v1"]["errors"], sep="\n")'
)
if [ -n "$problems" ]; then
	printf 'The unattended first boot had errors:\n%s\nSee %s. To remove this notice, delete %s.\n\n' "$problems" $log $report | tr -d '\134' | cut -c-300 >$report
fi
if [ -s /var/lib/cloud/instance/user-data.txt ]; then
	sed -i "s/Wait if the setup is unattended, or/The user-data has not set it up.\\nCheck its runcmd, or/" /etc/issue.d/futago.issue
fi
agetty --reload || true
