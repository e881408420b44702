package alertfact

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// advice says what to check first, by the name of a problem.
var advice = map[string]*fact.Kind{}

func advise(problem, english, japanese string) {
	advice[problem] = fact.Declare(fact.Kind{Code: "advice-" + problem, English: english, Japanese: japanese})
}

// Advice returns one line for a problem, or nil if there is none.
func Advice(problem string) *futago.Fact {
	if advice[problem] == nil {
		return nil
	}
	return advice[problem].New()
}

// Thresholds.
func init() {
	advise("linux-cpu", "Find the busiest processes with top.", "top で負荷の高いプロセスを確認してください。")
	advise("linux-memory", "Find the largest processes with top -o %MEM.", "top -o %MEM でメモリーを多く使うプロセスを確認してください。")
	advise("linux-disk", "Find what has grown with du -xh -d1 on that file system. Delete it, or add space.", "そのファイルシステムで du -xh -d1 を実行して増えたものを確認し、削除するか容量を追加してください。")
	advise("linux-inodes", "Find the directory with the most files with du -x --inodes -d1 on that file system.", "そのファイルシステムで du -x --inodes -d1 を実行し、ファイル数の多いディレクトリーを確認してください。")
	advise("windows-cpu", "Find the busiest processes in Task Manager.", "タスクマネージャーで負荷の高いプロセスを確認してください。")
	advise("windows-memory", "Find the largest processes in Task Manager.", "タスクマネージャーでメモリーを多く使うプロセスを確認してください。")
	advise("disk", "Find what has grown on that disk. Delete it, or add space.", "そのディスクで増えたものを確認し、削除するか容量を追加してください。")
	advise("device-cpu", "Check the device's process list and log, and look for a loop or a flood of traffic.", "機器のプロセス一覧とログを確認し、ループや大量の通信がないか調べてください。")
	advise("device-memory", "Check the device's process list. Usage that only grows is a leak, so plan a restart.", "機器のプロセス一覧を確認してください。増え続ける場合はメモリーリークのため、再起動を計画してください。")
	advise("link-usage", "Find out which host sends the traffic, and whether a backup is running.", "通信量の多いホストと、バックアップが実行中かどうかを確認してください。")
	advise("link-errors", "Check the cable or transceiver, and that both ends have the same speed and duplex.", "ケーブルやトランシーバーと、両端の速度とデュプレックスの設定を確認してください。")
	advise("packet-loss", "Check the links on the way for errors and overload.", "経路上の回線にエラーや過負荷がないか確認してください。")
	advise("slow-server", "Check the load of the server, and of the database behind it.", "サーバーと、その背後のデータベースの負荷を確認してください。")
	advise("certificate", "Renew the certificate, and reload the service that uses it.", "証明書を更新し、それを使うサービスを再読み込みしてください。")
	advise("postgresql-connections", "Find the client that holds the connections in pg_stat_activity.", "pg_stat_activity で接続を占有しているクライアントを確認してください。")
	advise("postgresql-transactions", "Find the oldest transaction in pg_stat_activity, and end it if it is stuck.", "pg_stat_activity で最も古いトランザクションを確認し、止まっていれば終了してください。")
	advise("postgresql-replication", "Check the standby's log and disk, and its link to the primary.", "スタンバイのログとディスク、プライマリーへの接続を確認してください。")
	advise("postgresql-databases", "End old transactions and unused replication slots, then run VACUUM on that database.", "古いトランザクションと不要なレプリケーションスロットを終了し、そのデータベースで VACUUM を実行してください。")
	advise("postgresql-dump", "Find pg_dump in pg_stat_activity, and check that its output still grows.", "pg_stat_activity で pg_dump を確認し、出力が増え続けているか調べてください。")
	advise("postgresql-slots", "Check that the slot's standby or subscriber runs and keeps up. If it is gone for good, run pg_drop_replication_slot.", "そのスロットのスタンバイやサブスクライバーが動作し、追随しているか確認してください。不要であれば pg_drop_replication_slot を実行してください。")
	advise("mariadb-dump", "Find the dump with SHOW PROCESSLIST, and check that its output still grows.", "SHOW PROCESSLIST でダンプを確認し、出力が増え続けているか調べてください。")
	advise("mariadb-connections", "Find the client that holds the connections with SHOW PROCESSLIST.", "SHOW PROCESSLIST で接続を占有しているクライアントを確認してください。")
	advise("replica-lag", "Look for a long transaction on the primary, and check the replica's load and disk.", "プライマリーの長いトランザクションと、レプリカの負荷とディスクを確認してください。")
	advise("redis-memory", "At maxmemory, writes fail. Delete keys, raise the limit or choose an eviction policy.", "maxmemory に達すると書き込みが失敗します。キーを削除するか、上限を上げるか、追い出しポリシーを設定してください。")
	advise("mariadb-transactions", "Find the oldest transaction with SHOW ENGINE INNODB STATUS, and end it if it is stuck.", "SHOW ENGINE INNODB STATUS で最も古いトランザクションを確認し、止まっていれば終了してください。")
}

// Failures, and checks without data.
func init() {
	advise("host-down", "Check that the host has power, and then its network link.", "ホストの電源と、ネットワークの接続を確認してください。")
	advise("agent-down", "Sign in to the host, and start the service futago-agent. If it runs, read its log.", "ホストにログインし、サービス futago-agent を起動してください。動作中であればそのログを確認してください。")
	advise("port-down", "If the host is up, check that the service runs, and read its log.", "ホストが動作していれば、サービスの状態とログを確認してください。")
	advise("web-down", "Open the page yourself, then read the logs of the web server and its application.", "ページを開いて確認し、Web サーバーとアプリケーションのログを調べてください。")
	advise("postgresql-wait", "End the blocking session with pg_terminate_backend, or bring the synchronous standby back.", "ブロックしているセッションを pg_terminate_backend で終了するか、同期スタンバイを復旧してください。")
	advise("mariadb-wait", "Find the session that holds the lock with SHOW PROCESSLIST, and end it with KILL.", "SHOW PROCESSLIST でロックを保持しているセッションを確認し、KILL で終了してください。")
	advise("database-refuses", "The server runs. If it has too many connections, find the client that holds them.", "サーバーは稼働しています。接続数が上限の場合は、接続を保持しているクライアントを確認してください。")
	advise("device-restart", "Read the device's log for the cause of the restart.", "機器のログで再起動の原因を確認してください。")
	advise("database-down", "Check that the database server runs, and read its log.", "データベースサーバーの状態とログを確認してください。")
	advise("replica-stopped", "Read the last errors in SHOW REPLICA STATUS, repair their cause, and run START REPLICA.", "SHOW REPLICA STATUS で直前のエラーを確認し、原因を取り除いてから START REPLICA を実行してください。")
	advise("replica-paused", "Check whether a dump still runs. If none does, run START REPLICA.", "ダンプが実行中か確認し、実行中でなければ START REPLICA を実行してください。")
	advise("postgresql-archiving", "Read the errors of archive_command in the server's log. Until it works, WAL fills the disk.", "サーバーのログで archive_command のエラーを確認してください。復旧するまで WAL がディスクを消費します。")
	advise("redis-writes", "Delete keys, raise maxmemory, or choose a policy that can evict these keys.", "キーを削除するか、maxmemory を上げるか、これらのキーを追い出せるポリシーを設定してください。")
	advise("redis-save", "Read the server's log, and check its disk and the host's free memory.", "サーバーのログと、ディスク、ホストの空きメモリーを確認してください。")
	advise("redis-cluster", "Run CLUSTER NODES, and start the failed masters or assign their slots.", "CLUSTER NODES を実行し、停止したマスターを起動するか、そのスロットを割り当ててください。")
	advise("postgresql-slot-lost", "Drop the slot with pg_drop_replication_slot, and set up its standby or subscriber again.", "pg_drop_replication_slot でスロットを削除し、そのスタンバイやサブスクライバーを構築し直してください。")
	advise("redis-master", "Check that the master runs, and read the replica's log.", "マスターの状態と、レプリカのログを確認してください。")
	advise("container", "Read the container's output with docker logs or podman logs.", "docker logs または podman logs でコンテナーの出力を確認してください。")
	advise("container-runtime", "Check that Docker or Podman's socket is active, and read its log.", "Docker または Podman のソケットの状態とログを確認してください。")
	advise("snmp-down", "If the device answers ping, check its SNMP settings and the node's credential.", "機器が ping に応答する場合は、機器の SNMP 設定とノードの認証情報を確認してください。")
	advise("winrm-down", "If the host is up, check its WinRM service and the node's credential.", "ホストが動作していれば、WinRM サービスとノードの認証情報を確認してください。")
	advise("link-down", "Check the cable, and the device at its other end.", "ケーブルと、接続先の機器を確認してください。")
	advise("sensor", "Read the device's hardware status and log, and inspect that part.", "機器のハードウェアの状態とログを確認し、その部品を点検してください。")
	advise("unit-down", "Read the unit's state and last lines with systemctl status.", "systemctl status でユニットの状態と直近のログを確認してください。")
	advise("postgresql-hidden", "The user may be unable to see other sessions: GRANT pg_monitor TO that user.", "ユーザーが他のセッションを参照できない可能性があります。GRANT pg_monitor TO で権限を付与してください。")
	advise("postgresql-not-streaming", "Check that the standby streams from its primary, and that the user has the role pg_monitor.", "スタンバイがプライマリーから受信しているか、ユーザーにロール pg_monitor があるかを確認してください。")
	advise("mariadb-hidden", "The user may see no database: GRANT REFERENCES ON *.* TO that user, which gives no access to rows.", "ユーザーがデータベースを参照できない可能性があります。GRANT REFERENCES ON *.* TO で権限を付与してください。行は参照できません。")
}

// Shipped event rules.
func init() {
	advise("pppoe", "If authentication failed, check the account with the provider; otherwise check the line and its modem.", "認証に失敗している場合はプロバイダーのアカウントを、それ以外は回線と終端装置を確認してください。")
	advise("neighbour", "Check the link to that peer, and then the logs of both devices.", "相手機器との回線を確認し、次に両方の機器のログを確認してください。")
	advise("restart", "If nobody restarted the device, check its power supply and its log.", "意図した再起動でなければ、機器の電源とログを確認してください。")
	advise("wrong-community", "Find the sender in the device's log, and correct its SNMP credentials.", "機器のログで送信元を確認し、その SNMP 認証情報を修正してください。")
	advise("mains", "Check the mains supply. If it does not return, shut the hosts down before the battery is empty.", "商用電源を確認してください。復電しない場合は、バッテリーが切れる前にホストを停止してください。")
	advise("ups-load", "Disconnect what is not needed from the UPS.", "不要な機器を UPS から外してください。")
	advise("ups", "Read the UPS's display and log. Until it is repaired, it may not protect its load.", "UPS の表示とログを確認してください。修理が済むまで、接続機器が保護されない可能性があります。")
	advise("power", "Check the power cord and the feed of that power supply, and then the part itself.", "その電源ユニットのケーブルと給電を確認し、次にユニット自体を点検してください。")
	advise("cooling", "Check the device's fans and air vents, and the room's cooling.", "機器のファンと通気口、部屋の空調を確認してください。")
	advise("loop", "Find the cable that was last connected in that VLAN, and remove it.", "その VLAN で最後に接続されたケーブルを探して外してください。")
	advise("cluster-member", "Check the power, the links and the log of each member of the device's cluster.", "機器のクラスターの各メンバーについて、電源、回線、ログを確認してください。")
}

// Built-in alerts whose messages have no advice of their own.
func init() {
	advise("for-backup-failed", "Check the backup directory and its free space. The backup is retried automatically.", "バックアップ先のディレクトリーと空き容量を確認してください。バックアップは自動的に再試行されます。")
	advise("for-channel-failing", "Check the receiver, and then try the channel with futago channel test.", "受信側を確認してから、futago channel test でチャネルをテストしてください。")
	advise("for-credentials-rejected", "Check whether the account is locked or its password has changed, and correct the stored credential.", "アカウントのロックやパスワードの変更がないか確認し、保存された認証情報を修正してください。")
	advise("for-destination-failed", "Check that the destination runs, and that the managers can reach it.", "転送先が動作していて、マネージャーから到達できるか確認してください。")
	advise("for-destination-gap", "Read why data was lost, and check the limits and the speed of the destination.", "データが失われた理由を読み、転送先の制限と速度を確認してください。")
	advise("for-directory-failing", "Check the directory server, and then try it with futago directory test.", "ディレクトリーサーバーを確認してから、futago directory test でテストしてください。")
	advise("for-discovery-failed", "Read what the scan has left out with futago discover show.", "futago discover show でスキャンできなかった範囲を確認してください。")
	advise("for-group-failover", "Read the cause with futago groups why, and repair the host that failed.", "futago groups why で原因を確認し、障害のあったホストを修復してください。")
	advise("for-group-host", "Check that node's network link and its fence device.", "そのノードのネットワーク接続とフェンスデバイスを確認してください。")
	advise("for-group-mirror", "Check the disks of both hosts, and the link between them.", "両方のホストのディスクと、ホスト間の回線を確認してください。")
	advise("for-group-monitor", "Read the log of the group's service on that host, and see futago groups why.", "そのホストでグループのサービスのログを確認し、futago groups why を参照してください。")
	advise("for-group-standby", "Repair that host now, because the group cannot fail over until then.", "修復するまでグループはフェイルオーバーできません。すぐにそのホストを修復してください。")
	advise("for-group-stop", "Read the resource's log on that host, and check its data.", "そのホストでリソースのログを確認し、データを点検してください。")
	advise("for-guest-paused", "Check the free space of the guest's storage, and then resume it.", "ゲストのストレージの空き容量を確認してから、ゲストを再開してください。")
	advise("for-job-delayed", "See what the session waits for with futago session show.", "futago session show でセッションが何を待っているか確認してください。")
	advise("for-job-retries-stopped", "Repair or waive that work, and then retry the rest.", "その作業を修復または放棄してから、残りを再試行してください。")
	advise("for-job-file-open", "Check whether the program that writes the file is stuck.", "ファイルを書き込むプログラムが止まっていないか確認してください。")
	advise("for-oidc-failing", "Check that the identity provider runs, and that the managers can reach it.", "ID プロバイダーが動作していて、マネージャーから到達できるか確認してください。")
	advise("for-real-server-down", "Check the service on that server, and read its log.", "そのサーバーのサービスの状態とログを確認してください。")
	advise("for-redundancy", "Run futago status, and repair the member that it names. A further failure may stop Futago.", "futago status を実行し、表示されたメンバーを修復してください。さらに障害が起きると Futago が停止する可能性があります。")
	advise("for-relay-unusable", "Correct the relay in the via of those nodes or monitors.", "該当するノードまたは監視の via に指定した中継を修正してください。")
	advise("for-too-many-alerts", "Repair or disable the monitor or rule that has the most.", "アラートが最も多い監視またはルールを修正するか、無効にしてください。")
	advise("for-too-many-messages", "Check that the channel delivers, and silence the source that has the most.", "チャネルが配信できているか確認し、メッセージが最も多い発生元を抑止してください。")
	advise("for-monitor-faulty", "Correct the monitor with futago monitor edit. Until then, it can read ok during a fault.", "futago monitor edit で監視を修正してください。それまでは障害中でも正常と表示されることがあります。")
	advise("for-too-many-monitors", "Remove monitors, or apply them to smaller scopes.", "監視を削除するか、対象のスコープを小さくしてください。")
	advise("for-too-many-rule-keys", "Give that rule a key with fewer different values.", "そのルールのキーを、値の種類が少ないものに変更してください。")
	advise("for-too-many-streams", "Close the console tabs or clients of that caller.", "その呼び出し元のコンソールのタブやクライアントを閉じてください。")
	advise("for-traps-refused", "Compare the device's SNMP settings with futago settings show, and then send a test trap.", "機器の SNMP 設定を futago settings show と比較してから、テストトラップを送信してください。")
	advise("for-traps-dropped", "Find the device that floods the manager, and check the manager's load and disk.", "大量に送信している機器を特定し、マネージャーの負荷とディスクを確認してください。")
	advise("for-virtual-service-warning", "Examine the service with futago lb check.", "futago lb check でサービスを調べてください。")
}
