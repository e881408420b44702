components:
  responses:
    Problem:
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
      description: What went wrong, and what to do.
  schemas:
    AccessCertificate:
      additionalProperties: false
      properties:
        chain:
          description: The site's own certificate, then its intermediates, as PEM.
          type: string
        dns_names:
          description: Names for which the cluster's CA issues a certificate.
          items:
            type: string
          type:
            - array
            - "null"
        key:
          description: The unencrypted private key, as PEM.
          format: password
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
      required:
        - name
      type: object
    AccessChange:
      properties:
        after: {}
        before: {}
        object:
          type: string
        truncated:
          description: Both sides were left out for their size.
          type: boolean
      required:
        - object
      type: object
    AccessDirectory:
      additionalProperties: false
      properties:
        base_dn:
          description: Where users are searched.
          type: string
        bind_dn:
          description: The account that searches.
          type: string
        bind_password:
          description: The password of bind_dn.
          format: password
          type: string
        ca:
          description: "PEM. Default: the system's CAs."
          type: string
        domains:
          description: Further names for USER@DOMAIN and DOMAIN\USER, besides the domain in base_dn.
          items:
            type: string
          type:
            - array
            - "null"
        group_filter:
          description: Matches a group that has {dn} or {user} as a member.
          type: string
        groups:
          description: The first group that has the user decides the role.
          items:
            $ref: "#/components/schemas/AccessGroupRole"
          type:
            - array
            - "null"
        name:
          description: Its users are called USER@NAME.
          type: string
        urls:
          description: "1 to 3 replicas: ldaps://HOST, or ldap://HOST for StartTLS."
          items:
            type: string
          type:
            - array
            - "null"
        user_attribute:
          description: Default uid; sAMAccountName for Active Directory.
          type: string
        user_filter:
          description: A further condition on users.
          type: string
      required:
        - name
        - urls
        - bind_dn
        - bind_password
        - base_dn
        - groups
      type: object
    AccessEntry:
      properties:
        at:
          format: date-time
          type: string
        changes:
          items:
            $ref: "#/components/schemas/AccessChange"
          type:
            - array
            - "null"
        detail:
          description: An operation's arguments.
          type: string
        from:
          description: The client's address, or local.
          type: string
        id:
          format: int64
          minimum: 0
          type: integer
        member:
          description: The manager that handled it.
          enum:
            - a
            - b
            - w
          type: string
        outcome:
          enum:
            - done
            - unknown
            - failed
            - refused
            - signed-in
            - omitted
          type: string
        request:
          description: Method and path.
          type: string
        status:
          format: int64
          type: integer
        who:
          type: string
      required:
        - id
        - at
        - member
        - outcome
      type: object
    AccessGroupRole:
      additionalProperties: false
      properties:
        dn:
          description: The group's distinguished name.
          type: string
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - dn
        - role
      type: object
    AccessPage:
      properties:
        entries:
          items:
            $ref: "#/components/schemas/AccessEntry"
          type:
            - array
            - "null"
        next:
          description: The cursor of the next page. A search may return it with an empty page.
          format: int64
          minimum: 0
          type: integer
      required:
        - entries
      type: object
    AccessRole:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        permissions:
          additionalProperties:
            type: string
          description: read, operate or write, by kind of object.
          type: object
        run_as:
          description: Commands must name one of these OS users.
          items:
            type: string
          type:
            - array
            - "null"
        scopes:
          description: Only these nodes and scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        units:
          description: Only these job units; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - name
        - permissions
      type: object
    AccessStep:
      properties:
        detail:
          type: string
        ok:
          type: boolean
        server:
          type: string
        step:
          enum:
            - connect
            - bind
            - base
            - group
            - user
            - role
            - password
          type: string
      required:
        - server
        - step
        - ok
        - detail
      type: object
    AccessTrial:
      additionalProperties: false
      properties:
        password:
          description: Without it, only the user's role is looked up.
          format: password
          maxLength: 1024
          type: string
          writeOnly: true
        user:
          description: As typed at the sign-in.
          maxLength: 256
          type: string
      type: object
    AddressStatus:
      properties:
        address:
          type: string
        contested:
          type: boolean
        held:
          type: boolean
        interface:
          type: string
        problem:
          type: string
        since:
          format: date-time
          type: string
      required:
        - address
        - held
      type: object
    AgentStatus:
      properties:
        address:
          format: ip
          type: string
        addresses:
          items:
            format: ip
            type: string
          type:
            - array
            - "null"
        capabilities:
          items:
            type: string
          type:
            - array
            - "null"
        clock_offset:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        connected:
          type: boolean
        enrolled_at:
          format: date-time
          type: string
        enrolled_by:
          type: string
        expires_at:
          format: date-time
          type: string
        facilities:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        host_names:
          items:
            type: string
          type:
            - array
            - "null"
        id:
          type: string
        known_as:
          items:
            type: string
          type:
            - array
            - "null"
        name:
          type: string
        platform:
          description: Kind of system.
          enum:
            - linux
            - windows
            - network
            - other
          type: string
        problem:
          type: string
        serves:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        since:
          format: date-time
          type: string
        started_at:
          format: date-time
          type: string
        version:
          type: string
      required:
        - connected
        - id
        - name
        - enrolled_at
        - enrolled_by
        - expires_at
      type: object
    AlertAck:
      properties:
        at:
          format: date-time
          type: string
        by_link:
          description: It came from the link in a message.
          type: boolean
        comment:
          type: string
        owner:
          type: string
        until:
          format: date-time
          type: string
      required:
        - owner
      type: object
    AlertAlert:
      properties:
        acknowledged:
          $ref: "#/components/schemas/AlertAck"
        blocked:
          type: boolean
        changed_at:
          format: date-time
          type: string
        clocks:
          description: The time that counts for each route's escalation.
          items:
            $ref: "#/components/schemas/AlertClock"
          type:
            - array
            - "null"
        closed:
          items:
            type: string
          type:
            - array
            - "null"
        count:
          format: int64
          minimum: 0
          type: integer
        data_changed_at:
          description: When it last lost or regained its data without a change of priority.
          format: date-time
          type: string
        delayed:
          description: Why a notification that is due waits, such as a route's limit.
          type: string
        detail:
          description: Longer text about the problem, such as a job's last lines.
          type: string
        earlier:
          description: The occurrences before the latest whose notifications may still be due.
          items:
            $ref: "#/components/schemas/AlertOccurrence"
          type:
            - array
            - "null"
        ending:
          description: How the alert ended.
          enum:
            - resolved
            - expired
            - closed
            - removed
          type: string
        event:
          format: int64
          minimum: 0
          type: integer
        exact:
          description: An exact value of a disk was beyond a threshold, so an estimate cannot end the alert.
          type: boolean
        exceeded:
          description: The metrics of a monitor that are beyond a threshold and have not recovered.
          items:
            type: string
          type:
            - array
            - "null"
        expires_at:
          format: date-time
          type: string
        fact:
          $ref: "#/components/schemas/Fact"
          description: What the message says, for programs.
        flapping:
          type: boolean
        healthy:
          description: The subject has recovered, and the alert stays open only because it flaps.
          type: boolean
        history:
          items:
            $ref: "#/components/schemas/AlertEntry"
          type:
            - array
            - "null"
        hold:
          description: What withholds the alert for now.
          enum:
            - silence
            - calendar
            - node-down
            - parent-down
            - parent-check
            - parent-recovery
            - cause-open
            - displaced
          type: string
        hold_until:
          format: date-time
          type: string
        id:
          format: int64
          minimum: 0
          type: integer
        key:
          type: string
        labels:
          additionalProperties:
            type: string
          description: Prometheus's labels, or else alertname, node, severity and the node's variables.
          type: object
        message:
          type: string
        name:
          type: string
        no_data:
          type: boolean
        node:
          type: string
        notified:
          items:
            $ref: "#/components/schemas/AlertNotified"
          type:
            - array
            - "null"
        outcomes:
          description: What became of the latest message on each channel.
          items:
            $ref: "#/components/schemas/AlertOutcome"
          type:
            - array
            - "null"
        partial:
          description: "Of channel-failing: the channel still reaches some of its recipients."
          type: boolean
        peak:
          $ref: "#/components/schemas/AlertPeak"
          description: A worse state that has passed, and whose notifications are still due.
        pending:
          description: The channels whose first message about the latest occurrence is not queued yet.
          items:
            type: string
          type:
            - array
            - "null"
        priority:
          enum:
            - critical
            - warning
            - unknown
            - ok
            - removed
            - info
          type: string
        problem:
          $ref: "#/components/schemas/AlertProblem"
        registered:
          description: Its node is a registered one, whose removal closes the alert.
          type: boolean
        relapse:
          description: The alert whose escalation it continues.
          format: int64
          minimum: 0
          type: integer
        repeats:
          description: Further occurrences that are each notified, such as failed sessions.
          format: int64
          minimum: 0
          type: integer
        session:
          description: The job session that the message is about.
          type: string
        since:
          format: date-time
          type: string
        source:
          enum:
            - monitor
            - rule
            - system
            - prometheus
          type: string
        stale:
          description: Its monitor has had no result since the node's parents were down.
          type: boolean
        unit:
          description: The job unit that the alert is about.
          type: string
        withheld:
          type: string
        withheld_by:
          description: The silence, or the parent that is down, if hold is one of those.
          type: string
        withheld_from:
          description: The channels from which a dependency withholds it, because they know its cause.
          items:
            type: string
          type:
            - array
            - "null"
        work:
          description: The piece of work that a job alert is about.
          type: string
        worst:
          description: The worst priority that the alert has left for a better one while it was open.
          type: string
      required:
        - id
        - priority
        - message
        - count
        - since
        - changed_at
        - source
        - name
        - node
        - key
      type: object
    AlertClock:
      properties:
        counted:
          description: Nanoseconds.
          format: int64
          type: integer
        route:
          type: string
        since:
          format: date-time
          type: string
      required:
        - route
        - counted
      type: object
    AlertDependency:
      additionalProperties: false
      properties:
        alerts:
          description: "The critical alerts that mean a parent is down. Default: any monitor's."
          items:
            type: string
          type:
            - array
            - "null"
        cause:
          additionalProperties:
            type: string
          description: "Instead of parents: the labels of the alerts that are the cause."
          type: object
        equal:
          description: Labels that the cause and the withheld alert must both have, with the same values.
          items:
            type: string
          type:
            - array
            - "null"
        inhibit:
          description: "As in Alertmanager: applies only to Prometheus's alerts, withholds from all channels, and takes missing labels as equal."
          type: boolean
        labels:
          additionalProperties:
            type: string
          description: Only the alerts with these labels are withheld.
          type: object
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        "on":
          description: The dependent nodes and scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        only:
          description: "The alerts that are withheld; * and ? are wildcards. Default: all."
          items:
            type: string
          type:
            - array
            - "null"
        parents:
          description: Nodes and scopes. One healthy parent is enough.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        wait:
          description: How long an alert waits for its parents' next check, and after their recovery. Default 1m.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - name
      type: object
    AlertEntry:
      properties:
        at:
          format: date-time
          type: string
        delivery:
          format: int64
          minimum: 0
          type: integer
        fact:
          $ref: "#/components/schemas/Fact"
        parent:
          type: string
        request:
          type: string
        text:
          type: string
      required:
        - at
        - text
      type: object
    AlertExclusion:
      additionalProperties: false
      properties:
        alerts:
          description: Names of alerts.
          items:
            type: string
          type:
            - array
            - "null"
        keys:
          description: Keys of alerts.
          items:
            type: string
          type:
            - array
            - "null"
        labels:
          additionalProperties:
            type: string
          description: Labels of alerts.
          type: object
        "on":
          description: Nodes or scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        priorities:
          description: Priorities of alerts.
          items:
            enum:
              - critical
              - warning
              - unknown
              - info
            type: string
          type:
            - array
            - "null"
        units:
          description: Job units.
          items:
            type: string
          type:
            - array
            - "null"
        variables:
          additionalProperties:
            type: string
          description: Values of variables, by name.
          type: object
      type: object
    AlertLoss:
      properties:
        error:
          type: string
        revision:
          type: string
      required:
        - error
        - revision
      type: object
    AlertNotified:
      properties:
        at:
          format: date-time
          type: string
        channel:
          type: string
        delivery:
          format: int64
          minimum: 0
          type: integer
        lost:
          $ref: "#/components/schemas/AlertLoss"
        no_data:
          type: boolean
        owner:
          description: Who had acknowledged the alert by then.
          type: string
        priority:
          type: string
        repeats:
          format: int64
          minimum: 0
          type: integer
        resent:
          type: boolean
        route:
          type: string
        state:
          enum:
            - did not run
            - partly notified
          type: string
      required:
        - channel
        - route
        - priority
        - at
      type: object
    AlertOccurrence:
      properties:
        at:
          format: date-time
          type: string
        detail:
          type: string
        fact:
          $ref: "#/components/schemas/Fact"
        held:
          type: boolean
        message:
          type: string
        priority:
          type: string
        repeats:
          format: int64
          minimum: 0
          type: integer
        session:
          type: string
      required:
        - repeats
        - priority
        - message
      type: object
    AlertOperation:
      additionalProperties: false
      properties:
        action:
          enum:
            - acknowledge
            - unacknowledge
            - comment
            - resolve
            - silence
            - unsilence
          type: string
        comment:
          type: string
        for:
          description: How long the acknowledgement or silence lasts.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        ids:
          items:
            format: int64
            minimum: 0
            type: integer
          maxItems: 200
          minItems: 1
          type:
            - array
            - "null"
        owner:
          description: "Who takes care of it. Default: the caller."
          type: string
      required:
        - action
        - ids
      type: object
    AlertOutcome:
      properties:
        channel:
          type: string
        error:
          type: string
        state:
          enum:
            - notified
            - did not run
            - withheld
            - pending
            - queued
            - partly notified
            - failing
            - not delivered
          type: string
      required:
        - channel
        - state
      type: object
    AlertPage:
      properties:
        alerts:
          items:
            $ref: "#/components/schemas/AlertAlert"
          type:
            - array
            - "null"
        next:
          format: int64
          minimum: 0
          type: integer
        scopes:
          items:
            $ref: "#/components/schemas/AlertScopeStatus"
          type:
            - array
            - "null"
      required:
        - alerts
      type: object
    AlertPeak:
      properties:
        after:
          format: int64
          minimum: 0
          type: integer
        fact:
          $ref: "#/components/schemas/Fact"
        message:
          type: string
        priority:
          type: string
        session:
          type: string
        since:
          format: date-time
          type: string
      required:
        - since
        - after
        - priority
        - message
      type: object
    AlertProblem:
      properties:
        fact:
          $ref: "#/components/schemas/Fact"
        message:
          type: string
        priority:
          type: string
        session:
          type: string
      required:
        - priority
        - message
      type: object
    AlertRateLimit:
      additionalProperties: false
      properties:
        messages:
          description: The number of messages.
          format: int64
          type: integer
        within:
          description: The period in which they are counted.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - messages
        - within
      type: object
    AlertRoute:
      additionalProperties: false
      properties:
        alerts:
          description: Names of monitors, rules or built-in alerts; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        calendar:
          description: Applies only while this calendar operates.
          type: string
        channels:
          description: The channels that are notified.
          items:
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        ends:
          description: "Which ends of alerts are sent: all (the default), only recoveries, or none."
          enum:
            - all
            - resolved
            - none
          type: string
        escalate:
          description: Further channels for alerts that stay unacknowledged.
          items:
            $ref: "#/components/schemas/AlertStep"
          type:
            - array
            - "null"
        except:
          description: Leaves out the alerts that any of these selects.
          items:
            $ref: "#/components/schemas/AlertExclusion"
          type:
            - array
            - "null"
        group_by:
          description: Alerts share a message only if these are equal.
          items:
            enum:
              - name
              - node
              - priority
            type: string
          type:
            - array
            - "null"
        group_by_labels:
          description: Alerts share a message only if these labels are equal. The name ... stands for all labels.
          items:
            type: string
          type:
            - array
            - "null"
        group_wait:
          description: How long to collect alerts for one message. Default 30s; 0s turns grouping off.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        keys:
          description: Keys, such as ports or mount points; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        labels:
          additionalProperties:
            type: string
          description: "Labels that the alert must all have: a value with * and ? as wildcards, or =, !=, =~ or !~ and its operand."
          type: object
        limit:
          $ref: "#/components/schemas/AlertRateLimit"
          description: Bounds the messages on each channel. The excess is sent as a digest.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        "on":
          description: Nodes and scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        priorities:
          description: A route sends info only if it is listed.
          items:
            enum:
              - critical
              - warning
              - unknown
              - info
            type: string
          type:
            - array
            - "null"
        repeat:
          description: Interval of reminders until the alert is acknowledged.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        since:
          description: Leaves out the alerts that have not changed or recurred since this time.
          format: date-time
          type: string
        strict:
          description: Sends no change to a priority that the route does not select. The end of an alert is still sent.
          type: boolean
        units:
          description: Job units; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        variables:
          additionalProperties:
            type: string
          description: Variables that the node must all have; * and ? are wildcards in values.
          type: object
      required:
        - name
        - channels
      type: object
    AlertScopeStatus:
      properties:
        nodes:
          additionalProperties:
            format: int64
            type: integer
          type: object
        priority:
          type: string
        scope:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - scope
        - priority
        - nodes
      type: object
    AlertSilence:
      additionalProperties: false
      properties:
        alerts:
          description: Names of monitors, rules or built-in alerts; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        author:
          description: Who asked for it, as its creator states.
          type: string
        calendar:
          description: Applies only while this calendar operates.
          type: string
        comment:
          description: Why notifications are withheld.
          type: string
        except:
          description: Leaves out the alerts that any of these selects.
          items:
            $ref: "#/components/schemas/AlertExclusion"
          type:
            - array
            - "null"
        from:
          description: "When it begins. Default: now."
          format: date-time
          type: string
        keys:
          description: Keys, such as ports or mount points; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        labels:
          additionalProperties:
            type: string
          description: "Labels that the alert must all have: a value with * and ? as wildcards, or =, !=, =~ or !~ and its operand."
          type: object
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        "on":
          description: Nodes and scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        priorities:
          description: A route sends info only if it is listed.
          items:
            enum:
              - critical
              - warning
              - unknown
              - info
            type: string
          type:
            - array
            - "null"
        subject:
          $ref: "#/components/schemas/AlertSubject"
          description: Only exactly this subject.
        units:
          description: Job units; * and ? are wildcards.
          items:
            type: string
          type:
            - array
            - "null"
        until:
          description: When it ends.
          format: date-time
          type: string
        variables:
          additionalProperties:
            type: string
          description: Variables that the node must all have; * and ? are wildcards in values.
          type: object
      required:
        - name
      type: object
    AlertStep:
      additionalProperties: false
      properties:
        after:
          description: How long the alert must have been open and unacknowledged.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        calendar:
          description: The step applies only while this calendar operates.
          type: string
        channels:
          description: The channels that this step adds.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - after
        - channels
      type: object
    AlertSubject:
      additionalProperties: false
      properties:
        key:
          description: Tells apart the alerts of one name and node.
          type: string
        name:
          description: The name of the alert.
          type: string
        node:
          description: The node that it is about.
          type: string
        source:
          description: What raises the alert, such as a monitor or rule.
          enum:
            - monitor
            - rule
            - system
            - prometheus
          type: string
        work:
          description: The piece of work that a job alert is about.
          type: string
      required:
        - source
        - name
        - node
        - key
      type: object
    Allowance:
      properties:
        limit:
          format: int64
          type: integer
        used:
          format: int64
          type: integer
      required:
        - used
        - limit
      type: object
    BatchBusinessDays:
      additionalProperties: false
      properties:
        again:
          description: Run every job, also for a day whose work is unfinished.
          type: boolean
        day:
          description: The business day, or the first of a range. Without it, new work starts now.
          format: date
          type: string
        dry_run:
          description: Only say what would happen. Without a day, this is for a plain start.
          type: boolean
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        last_day:
          description: The last day of a range of up to 100 days.
          format: date
          type: string
        missing:
          description: Leave out the days that owe nothing.
          type: boolean
        skip:
          description: Jobs to skip in these sessions.
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          maxItems: 1000
          type:
            - array
            - "null"
        time:
          description: "The due time, HH:MM. Default: the schedule's first of the day, or 12:00."
          maxLength: 5
          type: string
        trigger:
          description: The schedule that supplies due times and variables, if the unit has several.
          maxLength: 64
          type: string
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        variables:
          additionalProperties:
            type: string
          type: object
      required:
        - unit
      type: object
    BatchPlanOperation:
      additionalProperties: false
      properties:
        at:
          description: "The run's time in the plan. Default: the next run."
          format: date-time
          type: string
        comment:
          maxLength: 200
          type: string
        job:
          description: For skip, and optionally for hold and release.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        to:
          description: "For move: the new time."
          format: date-time
          type: string
        until:
          description: Selects the only run from at until before this time.
          format: date-time
          type: string
        verb:
          description: release removes a hold or skip, and restore every change.
          enum:
            - hold
            - release
            - skip
            - cancel
            - move
            - restore
          type: string
      required:
        - verb
      type: object
    BatchStartedDay:
      properties:
        continues:
          description: The work of which the session runs only what is owed.
          type: string
        day:
          type: string
        note:
          description: Which due time was used, or why the day was left out.
          type: string
        repeats:
          description: The session runs jobs that are done for this day.
          type: boolean
        session:
          description: Absent if the day was left out.
          type: string
        unfinished:
          description: "Without a day: the latest unfinished work with the same inputs."
          type: string
      required:
        - day
      type: object
    BatchStartedDays:
      properties:
        days:
          items:
            $ref: "#/components/schemas/BatchStartedDay"
          type:
            - array
            - "null"
        id:
          description: The first session; empty if none was started.
          type: string
      required:
        - id
        - days
      type: object
    Budget:
      properties:
        alert_steps:
          $ref: "#/components/schemas/Allowance"
        event_steps:
          $ref: "#/components/schemas/Allowance"
        memory:
          $ref: "#/components/schemas/Allowance"
        memory_by_kind:
          additionalProperties:
            format: int64
            type: integer
          type: object
        pairs:
          $ref: "#/components/schemas/Allowance"
      required:
        - memory
        - pairs
        - event_steps
        - alert_steps
      type: object
    Calendar:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        from:
          description: The first day on which it can operate.
          examples:
            - "2027-01-31"
          format: date
          type: string
        holidays:
          description: Calendars whose operating days are holidays here.
          items:
            type: string
          type:
            - array
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        rules:
          description: The first rule that covers a time decides. Without one, the calendar does not operate.
          items:
            $ref: "#/components/schemas/CalendarRule"
          type:
            - array
            - "null"
        time_zone:
          description: "An IANA name such as Asia/Tokyo. Default: UTC."
          type: string
        until:
          description: The last day on which it can operate.
          examples:
            - "2027-01-31"
          format: date
          type: string
        workweek:
          description: The days of the week that can be business days. Default mon-fri.
          type: string
      required:
        - name
        - time_zone
        - rules
      type: object
    CalendarDay:
      properties:
        business:
          type: boolean
        date:
          description: A day of a calendar.
          examples:
            - "2027-01-31"
          format: date
          type: string
        hours:
          items:
            type: string
          type:
            - array
            - "null"
        notes:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - date
        - business
      type: object
    CalendarRule:
      additionalProperties: false
      properties:
        closed:
          description: The calendar does not operate at these times.
          type: boolean
        days:
          description: "Such as mon-fri, business day, 2nd tue or 2027-05-03. Default: every day."
          items:
            type: string
          type:
            - array
            - "null"
        hours:
          description: "Such as 09:00-17:30, or 22:00-26:00 for a night. Default: the whole day."
          items:
            type: string
          type:
            - array
            - "null"
        note:
          description: Shown with the days, such as the name of a holiday.
          type: string
      type: object
    CalendarState:
      properties:
        changes_at:
          format: date-time
          readOnly: true
          type: string
        description:
          type: string
        from:
          description: A day of a calendar.
          examples:
            - "2027-01-31"
          format: date
          type: string
        holidays:
          items:
            type: string
          type:
            - array
            - "null"
        name:
          type: string
        operates:
          readOnly: true
          type: boolean
        rules:
          items:
            $ref: "#/components/schemas/CalendarRule"
          type:
            - array
            - "null"
        time_zone:
          type: string
        until:
          description: A day of a calendar.
          examples:
            - "2027-01-31"
          format: date
          type: string
        workweek:
          type: string
      required:
        - operates
        - name
        - time_zone
        - rules
      type: object
    CheckStatus:
      properties:
        at:
          format: date-time
          type: string
        detail:
          type: string
        name:
          type: string
        since:
          format: date-time
          type: string
        state:
          type: string
        switch:
          type: boolean
      required:
        - name
        - state
        - switch
      type: object
    ClockConfirmation:
      additionalProperties: false
      properties:
        member:
          description: The manager whose clock is right.
          enum:
            - a
            - b
          type: string
      required:
        - member
      type: object
    ClusterStatus:
      properties:
        advice:
          items:
            type: string
          type:
            - array
            - "null"
        advice_facts:
          items:
            $ref: "#/components/schemas/Fact"
          type:
            - array
            - "null"
        backups:
          items:
            type: string
          type:
            - array
            - "null"
        barred_hosts:
          items:
            $ref: "#/components/schemas/GroupHostState"
          type:
            - array
            - "null"
        budget:
          $ref: "#/components/schemas/Budget"
        cluster_id:
          type: string
        cluster_name:
          type: string
        cluster_version:
          format: int32
          minimum: 0
          type: integer
        equality:
          $ref: "#/components/schemas/Equality"
        finding_facts:
          items:
            $ref: "#/components/schemas/Fact"
          type:
            - array
            - "null"
        findings:
          items:
            type: string
          type:
            - array
            - "null"
        groups:
          items:
            $ref: "#/components/schemas/GroupPlace"
          type:
            - array
            - "null"
        groups_unknown:
          type: string
        last_switch:
          $ref: "#/components/schemas/Switch"
        leader:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        leader_since:
          format: date-time
          type: string
        maintenance:
          items:
            $ref: "#/components/schemas/Maintenance"
          type:
            - array
            - "null"
        members:
          items:
            $ref: "#/components/schemas/MemberStatus"
          type:
            - array
            - "null"
        now:
          format: date-time
          type: string
        promise:
          $ref: "#/components/schemas/Promise"
        redundancy:
          description: What the cluster can still survive, the best first.
          enum:
            - FULL
            - SURVIVES-ONE
            - NO-SPARE
            - STOPPED-SAFE
          type: string
        reported_by:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        suspended:
          items:
            type: string
          type:
            - array
            - "null"
        term:
          format: int64
          minimum: 0
          type: integer
        third_vote:
          $ref: "#/components/schemas/ThirdVoteStatus"
        unreadable_secrets:
          items:
            type: string
          type:
            - array
            - "null"
        untested_fence_devices:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - cluster_name
        - cluster_id
        - redundancy
        - term
        - members
        - third_vote
        - equality
        - reported_by
        - now
      type: object
    ConfirmedClock:
      properties:
        time:
          description: The log's new time.
          format: date-time
          type: string
      required:
        - time
      type: object
    ConnectionSync:
      additionalProperties: false
      properties:
        id:
          description: Tells this pair of directors from others.
          format: int64
          type: integer
        interface:
          description: The network interface for the synchronisation.
          type: string
      required:
        - interface
        - id
      type: object
    Copies:
      additionalProperties: false
      properties:
        count:
          format: int64
          minimum: 0
          type: integer
        first:
          format: date-time
          type: string
        last:
          format: date-time
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
      required:
        - member
        - count
        - first
        - last
      type: object
    CreatedToken:
      properties:
        expires_at:
          format: date-time
          type: string
        id:
          type: string
        token:
          description: "Send it as Authorization: Bearer."
          type: string
      required:
        - id
        - token
      type: object
    CustomFields:
      properties:
        date:
          type: string
        facility_id:
          type: string
        key:
          type: string
        msg:
          type: string
        timestamp:
          format: date-time
          type: string
        type:
          type: string
      required:
        - type
        - key
        - msg
      type: object
    DashboardDashboard:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        panels:
          description: The panels, in order.
          items:
            $ref: "#/components/schemas/DashboardPanel"
          type:
            - array
            - "null"
      required:
        - name
      type: object
    DashboardPanel:
      additionalProperties: false
      properties:
        lowest:
          description: Show the lowest values instead of the highest.
          type: boolean
        metric:
          description: A series name, such as disk_used_percent.
          type: string
        "on":
          description: "A node or scope. Default: all."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        query:
          description: PromQL, instead of a metric.
          type: string
        title:
          description: The panel's heading.
          type: string
        top:
          description: How many series to show, up to 100. Default 10.
          format: int64
          type: integer
        view:
          description: Default graph.
          enum:
            - graph
            - table
          type: string
      type: object
    DedupRule:
      additionalProperties: false
      properties:
        fold:
          description: In exact mode, repeats within this time raise an event's count. Default 1s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        mode:
          description: How copies are recognised.
          type: string
        pair_within:
          description: In exact mode, the two managers' copies arrive at most this far apart. Default 30s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        window:
          description: In window mode, copies this close are duplicates. Default 30s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - mode
        - window
        - pair_within
        - fold
      type: object
    DestinationClickHouse:
      additionalProperties: false
      properties:
        headers:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further HTTP headers, by name.
          type: object
        password:
          description: The account's password.
          format: password
          type: string
        table:
          description: TABLE or DATABASE.TABLE. Default futago_events.
          type: string
        url:
          description: The URL to send the request to.
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - url
      type: object
    DestinationDestination:
      additionalProperties: false
      properties:
        backfill:
          description: A new destination of events starts with the oldest stored one.
          type: boolean
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        clickhouse:
          $ref: "#/components/schemas/DestinationClickHouse"
          description: Events, by ClickHouse's HTTP interface.
        description:
          description: Free text for people.
          type: string
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        remote_write:
          $ref: "#/components/schemas/DestinationRemoteWrite"
          description: Samples, by Prometheus remote write 1.0.
        syslog:
          $ref: "#/components/schemas/DestinationSyslogReceiver"
          description: Events, as RFC 5424 messages over TCP.
      required:
        - name
      type: object
    DestinationRemoteWrite:
      additionalProperties: false
      properties:
        headers:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further HTTP headers, by name.
          type: object
        labels:
          additionalProperties:
            type: string
          description: Added to every series.
          type: object
        password:
          description: The account's password.
          format: password
          type: string
        url:
          description: The URL to send the request to.
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - url
      type: object
    DestinationSyslogReceiver:
      additionalProperties: false
      properties:
        address:
          description: host:port
          type: string
        framing:
          description: Default octet-counting.
          enum:
            - octet-counting
            - newline
          type: string
        original:
          description: Forward syslog events with their own facility, time, host, application and structured data.
          type: boolean
        tls:
          description: Connect with TLS.
          type: boolean
      required:
        - address
      type: object
    DeviceLimits:
      additionalProperties: false
      properties:
        critical:
          description: The limit of a critical problem.
          type: string
        low_critical:
          description: The lower limit of a critical problem.
          type: string
        low_warning:
          description: The lower limit of a warning.
          type: string
        warning:
          description: The limit of a warning.
          type: string
      type: object
    DeviceProfile:
      additionalProperties: false
      properties:
        cpu:
          description: The first source with values counts; its rows are averaged.
          items:
            $ref: "#/components/schemas/DeviceSource"
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        disabled:
          description: Turns off the shipped profile of this name.
          type: boolean
        fallback:
          description: Is tried after the other profiles, as a standard MIB is after a vendor's.
          type: boolean
        memory:
          description: The first source with values counts; each row is an item.
          items:
            $ref: "#/components/schemas/DeviceSource"
          type:
            - array
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        objects:
          description: "Applies only to devices whose sysObjectID is at or below one of these. Default: any device that answers."
          items:
            type: string
          type:
            - array
            - "null"
        sensors:
          description: Each row of each source is an item.
          items:
            $ref: "#/components/schemas/DeviceSource"
          type:
            - array
            - "null"
        system:
          description: The first model, serial and firmware that are found count.
          items:
            $ref: "#/components/schemas/DeviceSource"
          type:
            - array
            - "null"
      required:
        - name
      type: object
    DeviceSource:
      additionalProperties: false
      properties:
        columns:
          additionalProperties:
            type: string
          description: OIDs by the names that expressions use.
          type: object
        key:
          description: Names a row. An expression in braces, such as {index}, stands for its value.
          type: string
        limits:
          $ref: "#/components/schemas/DeviceLimits"
          description: The device's own limits of the only value.
        state:
          $ref: "#/components/schemas/DeviceState"
          description: Gives labels to the values of an expression.
        under:
          description: An OID that numeric columns continue, unless they start with 1.3.6.1. {product} is the device's sysObjectID, and {family} is that without its last number.
          type: string
        values:
          additionalProperties:
            type: string
          description: Expressions by metric.
          type: object
        when:
          description: A condition that selects rows.
          type: string
      required:
        - columns
      type: object
    DeviceState:
      additionalProperties: false
      properties:
        absent:
          additionalProperties:
            type: string
          description: "An empty slot: a failure only if the part was there before."
          type: object
        critical:
          additionalProperties:
            type: string
          description: The labels of critical values.
          type: object
        of:
          description: "An expression. Default: the column named state."
          type: string
        ok:
          additionalProperties:
            type: string
          description: The labels of healthy values.
          type: object
        warning:
          additionalProperties:
            type: string
          description: The labels of values that are a warning.
          type: object
      type: object
    DeviceWalkPage:
      properties:
        next:
          description: Set if there may be more.
          type: string
        variables:
          items:
            $ref: "#/components/schemas/SnmpagentVariable"
          type:
            - array
            - "null"
      required:
        - variables
      type: object
    DeviceWalkRequest:
      additionalProperties: false
      properties:
        after:
          description: The next of the previous page.
          maxLength: 1000
          pattern: ^[0-9]+(\.[0-9]+)+$
          type: string
        limit:
          description: "Default: 2000."
          format: int64
          maximum: 2000
          minimum: 0
          type: integer
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        oid:
          description: "Numeric, or with a name from a MIB. Default: all variables."
          maxLength: 1000
          type: string
      required:
        - node
      type: object
    Difference:
      properties:
        effect:
          description: Effect of the change on it.
          enum:
            - added
            - changed
            - removed
          type: string
        fields:
          items:
            $ref: "#/components/schemas/FieldDifference"
          type:
            - array
            - "null"
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        scope:
          type: boolean
      required:
        - id
        - effect
      type: object
    DiscoveryDiscovery:
      additionalProperties: false
      properties:
        calendar:
          description: Scans start only while this calendar operates.
          type: string
        credentials:
          description: "SNMP credentials to try, in order. Default: the community public."
          items:
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        disabled:
          description: Keeps the definition, but does not use it.
          type: boolean
        every:
          description: At least 1m.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        exclude:
          description: Ranges that get no probe.
          items:
            type: string
          type:
            - array
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        no_dns:
          description: Do not look up the names of hosts.
          type: boolean
        no_tcp:
          description: Probe no TCP port.
          type: boolean
        ports:
          description: "TCP ports. Default: 22, 80, 443, 445, 3306, 3389, 5432, 5985."
          items:
            format: int32
            minimum: 0
            type: integer
          type:
            - array
            - "null"
        ranges:
          description: Each a network, an address or FIRST-LAST. With @RELAY, that relay probes it.
          items:
            type: string
          type:
            - array
            - "null"
        rate:
          description: Addresses a second, up to 200. Default 50.
          format: int64
          type: integer
        roots:
          description: The devices nearest to the managers or relays, by node ID or address.
          items:
            type: string
          type:
            - array
            - "null"
        scope:
          description: A scope for new nodes. Accepting creates it if necessary.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        snmp_port:
          description: "Default: that of each credential, or 161."
          format: int32
          minimum: 0
          type: integer
        via:
          description: "The relay of ranges that name none. Default: the leader."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - name
        - every
        - ranges
      type: object
    DiscoveryProposedNode:
      properties:
        address:
          format: ip
          type: string
        changes:
          description: Of its settings.
          items:
            type: string
          type:
            - array
            - "null"
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        inventory:
          $ref: "#/components/schemas/Inventory"
        new:
          type: boolean
        parents:
          description: The nodes that it would depend on.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        platform:
          description: Kind of system.
          enum:
            - linux
            - windows
            - network
            - other
          type: string
        templates:
          items:
            type: string
          type:
            - array
            - "null"
        traits:
          items:
            type: string
          type:
            - array
            - "null"
        via:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - id
        - new
        - address
        - platform
        - traits
      type: object
    DiscoveryScan:
      properties:
        by:
          type: string
        bytes:
          description: The size of the findings.
          format: int64
          type: integer
        created:
          format: date-time
          type: string
        discovery:
          description: The discovery that scheduled it.
          type: string
        ended:
          format: date-time
          type: string
        found:
          description: Addresses that answered.
          format: int64
          type: integer
        id:
          format: int64
          minimum: 0
          type: integer
        probed:
          format: int64
          type: integer
        probers:
          description: The names of the hosts that probed.
          items:
            type: string
          type:
            - array
            - "null"
        problems:
          description: Why it is incomplete.
          items:
            type: string
          type:
            - array
            - "null"
        request:
          description: Identifies the request that started it.
          type: string
        resumed:
          description: How often it was interrupted, as by a failover, and continued.
          format: int64
          type: integer
        settings:
          $ref: "#/components/schemas/DiscoveryScanSettings"
        skipped:
          description: Addresses that could not be probed.
          format: int64
          type: integer
        state:
          enum:
            - waiting
            - running
            - complete
            - incomplete
          type: string
        total:
          description: Addresses in its ranges.
          format: int64
          type: integer
      required:
        - id
        - settings
        - state
        - created
        - total
        - probed
        - skipped
        - found
        - bytes
      type: object
    DiscoveryScanProposal:
      properties:
        nodes:
          items:
            $ref: "#/components/schemas/DiscoveryProposedNode"
          type:
            - array
            - "null"
        notes:
          items:
            type: string
          type:
            - array
            - "null"
        scan:
          $ref: "#/components/schemas/DiscoveryScan"
        silent:
          description: Nodes in the ranges of a complete scan that did not answer. They are never removed.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        unchanged:
          description: Nodes that answered and need no change.
          format: int64
          type: integer
      required:
        - scan
        - nodes
        - unchanged
      type: object
    DiscoveryScanSelection:
      additionalProperties: false
      properties:
        no_dependencies:
          type: boolean
        only:
          description: Only these hosts, by node ID or range.
          items:
            type: string
          maxItems: 1000
          type:
            - array
            - "null"
        skip:
          description: Not these hosts.
          items:
            type: string
          maxItems: 1000
          type:
            - array
            - "null"
        skip_templates:
          items:
            type: string
          maxItems: 300
          type:
            - array
            - "null"
      type: object
    DiscoveryScanSettings:
      additionalProperties: false
      properties:
        credentials:
          description: "SNMP credentials to try, in order. Default: the community public."
          items:
            type: string
          type:
            - array
            - "null"
        exclude:
          description: Ranges that get no probe.
          items:
            type: string
          type:
            - array
            - "null"
        no_dns:
          description: Do not look up the names of hosts.
          type: boolean
        no_tcp:
          description: Probe no TCP port.
          type: boolean
        ports:
          description: "TCP ports. Default: 22, 80, 443, 445, 3306, 3389, 5432, 5985."
          items:
            format: int32
            minimum: 0
            type: integer
          type:
            - array
            - "null"
        ranges:
          description: Each a network, an address or FIRST-LAST. With @RELAY, that relay probes it.
          items:
            type: string
          type:
            - array
            - "null"
        rate:
          description: Addresses a second, up to 200. Default 50.
          format: int64
          type: integer
        roots:
          description: The devices nearest to the managers or relays, by node ID or address.
          items:
            type: string
          type:
            - array
            - "null"
        scope:
          description: A scope for new nodes. Accepting creates it if necessary.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        snmp_port:
          description: "Default: that of each credential, or 161."
          format: int32
          minimum: 0
          type: integer
        via:
          description: "The relay of ranges that name none. Default: the leader."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - ranges
      type: object
    Drill:
      properties:
        kind:
          description: "Fault to inject into the leader: a switchover, a killed manager process, or one that is frozen until its controller detects it."
          enum:
            - planned
            - process
            - freeze
          type: string
        leader:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        promise:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        term:
          format: int64
          minimum: 0
          type: integer
      required:
        - kind
        - leader
        - term
        - promise
      type: object
    DrillRequest:
      additionalProperties: false
      properties:
        force:
          description: Run even if the redundancy is not FULL.
          type: boolean
        kind:
          description: "Fault to inject into the leader: a switchover, a killed manager process, or one that is frozen until its controller detects it."
          enum:
            - planned
            - process
            - freeze
          type: string
      required:
        - kind
      type: object
    Equality:
      properties:
        index:
          format: int64
          minimum: 0
          type: integer
        state:
          type: string
      required:
        - state
      type: object
    Event:
      properties:
        at:
          format: date-time
          type: string
        copies:
          format: int64
          minimum: 0
          type: integer
        count:
          format: int64
          minimum: 0
          type: integer
        facilities:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        id:
          format: int64
          minimum: 0
          type: integer
        key:
          description: Identity of the trap, 128 bits in hexadecimal.
          pattern: ^[0-9a-f]{32}$
          type: string
        reason:
          description: Deduplication result of the last copy.
          enum:
            - first
            - paired
            - repeat
            - window
            - internal
            - replayed
          type: string
        receipts:
          items:
            $ref: "#/components/schemas/Receipt"
          type:
            - array
            - "null"
        replayed:
          format: date-time
          type: string
        trap:
          $ref: "#/components/schemas/Trap"
      required:
        - id
        - at
        - count
        - copies
        - reason
        - key
        - receipts
        - trap
      type: object
    EventPage:
      properties:
        complete:
          type: boolean
        events:
          items:
            $ref: "#/components/schemas/Event"
          type:
            - array
            - "null"
        next:
          format: int64
          minimum: 0
          type: integer
      required:
        - events
        - complete
      type: object
    EventnoteEntry:
      properties:
        action:
          enum:
            - confirm
            - unconfirm
            - comment
          type: string
        at:
          format: date-time
          type: string
        by:
          type: string
        comment:
          type: string
        request:
          type: string
      required:
        - at
        - by
        - action
        - request
      type: object
    EventnoteOperation:
      additionalProperties: false
      properties:
        action:
          enum:
            - confirm
            - unconfirm
            - comment
          type: string
        comment:
          type: string
        ids:
          items:
            format: int64
            minimum: 0
            type: integer
          type:
            - array
            - "null"
      required:
        - action
        - ids
      type: object
    EventnoteView:
      properties:
        confirmed_by:
          type: string
        event:
          format: int64
          minimum: 0
          type: integer
        history:
          items:
            $ref: "#/components/schemas/EventnoteEntry"
          type:
            - array
            - "null"
        named:
          description: An SNMP trap with the names of the current MIBs.
          type: string
      required:
        - event
      type: object
    EventruleCount:
      additionalProperties: false
      properties:
        events:
          description: The number of events.
          format: int64
          minimum: 0
          type: integer
        within:
          description: The sliding window in which they are counted.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - events
        - within
      type: object
    EventruleDraft:
      additionalProperties: false
      properties:
        events:
          description: "How many of the newest events to read. Default: 100000."
          format: int64
          maximum: 1000000
          minimum: 0
          type: integer
        from:
          description: Skip events that arrived before this time.
          format: date-time
          type: string
        limit:
          description: "How many of the newest findings to return. Default: 50."
          format: int64
          maximum: 1000
          minimum: 0
          type: integer
        rules:
          items:
            $ref: "#/components/schemas/EventruleRule"
          maxItems: 1000
          minItems: 1
          type:
            - array
            - "null"
      required:
        - rules
      type: object
    EventruleFinding:
      properties:
        at:
          format: date-time
          type: string
        effect:
          description: A priority, counted, ignored, or the rule that shadows the draft.
          type: string
        event:
          format: int64
          minimum: 0
          type: integer
        key:
          type: string
        message:
          type: string
        name:
          type: string
        node:
          type: string
        source:
          enum:
            - monitor
            - rule
            - system
            - prometheus
          type: string
        work:
          description: The piece of work that a job alert is about.
          type: string
      required:
        - at
        - effect
        - message
        - source
        - name
        - node
        - key
      type: object
    EventruleMatch:
      additionalProperties: false
      properties:
        exclude:
          description: A regular expression that must not match.
          type: string
        kinds:
          description: "Default: all but Futago's own events."
          items:
            description: Kind of trap.
            enum:
              - syslog
              - snmptrap
              - customtrap
              - internal
            type: string
          type:
            - array
            - "null"
        pattern:
          description: A regular expression (RE2).
          type: string
        severity:
          description: This syslog severity or worse.
          type: string
        source:
          description: The sender's address or network.
          type: string
        tag:
          description: The syslog tag, a custom trap's key, a log monitor's name, or an internal event's topic.
          type: string
        text:
          description: A template for the only text that pattern and exclude are tried on.
          type: string
        trap:
          description: The name or OID of an SNMP trap.
          type: string
      type: object
    EventruleReport:
      properties:
        complete:
          description: False if the time limit was reached before the newest event.
          type: boolean
        findings:
          description: Oldest first.
          items:
            $ref: "#/components/schemas/EventruleFinding"
          type:
            - array
            - "null"
        matched:
          description: Events that a draft matched.
          format: int64
          type: integer
        scanned:
          format: int64
          type: integer
      required:
        - scanned
        - matched
        - findings
        - complete
      type: object
    EventruleRule:
      additionalProperties: false
      properties:
        absent:
          description: Raise when no event has matched for this long.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        again:
          description: Notify further matches while the alert is open.
          type: boolean
        calendar:
          description: Raises alerts only while this calendar operates.
          type: string
        clear:
          $ref: "#/components/schemas/EventruleMatch"
          description: The event that resolves the alert of the same node and key.
        count:
          $ref: "#/components/schemas/EventruleCount"
          description: Raises the alert only after several events.
        description:
          description: Free text for people.
          type: string
        detail:
          description: A template for text below the message, such as the original line.
          type: string
        disabled:
          description: Keeps the definition, but does not use it.
          type: boolean
        event:
          $ref: "#/components/schemas/EventruleMatch"
          description: The events that raise the alert.
        expire:
          description: Resolve this long after the last match.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        ignore:
          description: Raise nothing, and hide the event from later rules of the set.
          type: boolean
        key:
          description: "A template. Default: the capture named key, or a trap's ifIndex."
          type: string
        message:
          description: "A template. Default: the event's text."
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        "on":
          description: "A node or scope. Default: every sender."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        order:
          description: Rules are tried by order, then by name. In each set, the first match wins.
          format: int64
          type: integer
        priority:
          description: "Default: warning. info notifies without opening an alert."
          enum:
            - critical
            - warning
            - unknown
            - info
          type: string
        runbook:
          description: What to do, or a link to it. Messages show it.
          type: string
        set:
          description: A rule hides events only from later rules of the same set. Rules without it form one set.
          type: string
        threshold:
          $ref: "#/components/schemas/EventruleThreshold"
          description: Derives the priority from a number in the event.
      required:
        - name
        - event
      type: object
    EventruleThreshold:
      additionalProperties: false
      properties:
        below:
          description: Low values are the problem.
          type: boolean
        critical:
          description: The limit of a critical problem.
          format: double
          type: number
        value:
          description: "A template. Default: the capture named value, or a custom trap's value."
          type: string
        warning:
          description: The limit of a warning.
          format: double
          type: number
      type: object
    Fact:
      properties:
        args:
          additionalProperties:
            type: string
          type: object
        cause:
          $ref: "#/components/schemas/Fact"
        code:
          type: string
        parts:
          additionalProperties:
            items:
              $ref: "#/components/schemas/Fact"
            type:
              - array
              - "null"
          type: object
      required:
        - code
      type: object
    Fault:
      properties:
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        part:
          description: What fails.
          enum:
            - process
            - host
            - disk
            - link
            - third-vote
          type: string
      required:
        - part
      type: object
    FenceConfirmation:
      additionalProperties: false
      properties:
        host:
          description: The host that is powered off.
          enum:
            - a
            - b
          type: string
      required:
        - host
      type: object
    FenceDevice:
      additionalProperties: false
      properties:
        address:
          description: Of the BMC, hypervisor or power switch, without a port.
          type: string
        agent:
          description: The fence agent, such as fence_ipmilan. It must be installed on the other manager's host.
          type: string
        delay:
          description: How much longer a standby waits before it powers off a running leader. Default 5s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        host:
          description: The manager whose host this device powers off.
          enum:
            - a
            - b
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        order:
          description: A host's devices are tried by ascending order, then by name.
          format: int64
          type: integer
        params:
          additionalProperties:
            type: string
          description: Further parameters from the agent's manual page.
          type: object
        password:
          description: The account's password.
          format: password
          type: string
        plug:
          description: The virtual machine, instance or outlet.
          type: string
        secrets:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further parameters that are credentials.
          type: object
        stay_off:
          description: Do not power the host on again after fencing it.
          type: boolean
        timeout:
          description: For one call of the agent. Default 1m.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - name
        - host
        - agent
      type: object
    FenceDeviceHealth:
      properties:
        checked_at:
          format: date-time
          type: string
        drilled_at:
          description: When it last passed a drill.
          format: date-time
          type: string
        name:
          type: string
        power:
          description: Of the host, as the device reported it.
          enum:
            - "on"
            - "off"
          type: string
        problem:
          type: string
        state:
          enum:
            - healthy
            - failing
            - unchecked
          type: string
        took:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - name
        - state
      type: object
    FenceDrillRequest:
      additionalProperties: false
      properties:
        device:
          description: "A device of the standby's host. Default: the first."
          maxLength: 64
          type: string
        force:
          description: Run even if redundancy is not FULL, or a group runs on that host.
          type: boolean
      type: object
    FenceDrillResult:
      properties:
        done:
          type: boolean
        problem:
          description: Why the drill failed.
          type: string
        started_at:
          format: date-time
          type: string
        steps:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - started_at
        - done
      type: object
    FenceHostFencing:
      properties:
        devices:
          items:
            $ref: "#/components/schemas/FenceDeviceHealth"
          type:
            - array
            - "null"
        drill:
          $ref: "#/components/schemas/FenceDrillResult"
        host:
          description: The host that the devices power off.
          enum:
            - a
            - b
            - w
          type: string
        last:
          description: The last confirmed fencing since the other manager started.
          type: string
        last_at:
          format: date-time
          type: string
        last_by:
          description: What proved the host off then.
          enum:
            - found-off
            - powered-off
            - operator
          type: string
        last_drill:
          description: That fencing was a drill.
          type: boolean
        pending:
          description: The other manager may fence the host, and continues once it is confirmed off.
          type: boolean
        problem:
          description: Why the other manager, which checks these devices, did not report.
          type: string
        waiting:
          description: Why the host must be fenced and is not yet.
          type: string
        waiting_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - host
      type: object
    FenceStatus:
      properties:
        hosts:
          items:
            $ref: "#/components/schemas/FenceHostFencing"
          type:
            - array
            - "null"
      required:
        - hosts
      type: object
    FieldDifference:
      properties:
        field:
          type: string
        new:
          type: string
        old:
          type: string
      required:
        - field
      type: object
    FieldError:
      properties:
        field:
          description: "Where: query.limit, body.role, …"
          examples:
            - query.limit
          type: string
        message:
          examples:
            - expected number <= 1000
          type: string
      required:
        - field
        - message
      type: object
    FleetAgentPackage:
      properties:
        name:
          type: string
        sha256:
          type: string
        size:
          format: int64
          type: integer
        source:
          description: Its path on the manager's host.
          type: string
      required:
        - name
        - size
        - sha256
        - source
      type: object
    FleetAgentSetup:
      properties:
        packages:
          items:
            $ref: "#/components/schemas/FleetAgentPackage"
          type:
            - array
            - "null"
        tokens:
          description: Those that have not expired, without their secrets.
          items:
            $ref: "#/components/schemas/FleetEnrolmentToken"
          type:
            - array
            - "null"
      required:
        - packages
        - tokens
      type: object
    FleetEnrolmentToken:
      properties:
        agents:
          format: int64
          type: integer
        created_by:
          type: string
        expires_at:
          format: date-time
          type: string
        facilities:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        id:
          type: string
        used:
          description: Number of agents that have enrolled with it.
          format: int64
          type: integer
      required:
        - used
        - id
        - agents
        - created_by
        - expires_at
      type: object
    Forecast:
      properties:
        action:
          type: string
        cluster_name:
          type: string
        now:
          format: date-time
          type: string
        outcomes:
          items:
            $ref: "#/components/schemas/Outcome"
          type:
            - array
            - "null"
        peer_may_lead:
          type: boolean
        redundancy:
          description: What the cluster can still survive, the best first.
          enum:
            - FULL
            - SURVIVES-ONE
            - NO-SPARE
            - STOPPED-SAFE
          type: string
        reported_by:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
      required:
        - cluster_name
        - redundancy
        - outcomes
        - reported_by
        - now
      type: object
    Group:
      additionalProperties: false
      properties:
        apart:
          description: Groups that never run on the same host.
          items:
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        failback:
          description: Return to the preferred host once that can run it.
          type: boolean
        hosts:
          description: The hosts that may run it, the preferred one first. Default a, b.
          items:
            description: "Member of the cluster: managers a and b, third vote w."
            enum:
              - a
              - b
              - w
            type: string
          type:
            - array
            - "null"
        manual:
          description: Wait for an operator instead of starting or failing over automatically.
          type: boolean
        monitors:
          description: The checks that restart or move it.
          items:
            $ref: "#/components/schemas/GroupMonitor"
          type:
            - array
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        resources:
          description: What the group starts and stops.
          items:
            $ref: "#/components/schemas/GroupResource"
          type:
            - array
            - "null"
        revision:
          description: Rises with each change. In a request, the revision that the change was made from.
          format: int64
          minimum: 0
          type: integer
        stop_within:
          description: "How long an isolated host has to stop it before it is reset: 2s to 10m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - name
        - resources
      type: object
    GroupAddress:
      additionalProperties: false
      properties:
        address:
          description: In CIDR notation, such as 192.0.2.20/24.
          type: string
        interface:
          description: "Default: the one with an address in that network."
          type: string
      required:
        - address
      type: object
    GroupExec:
      additionalProperties: false
      properties:
        async:
          description: The resource runs as long as the process of start does.
          type: boolean
        log:
          description: "A file for the output. Default: the journal."
          type: string
        start:
          description: A command line for /bin/sh.
          type: string
        stop:
          description: "Default: kill the processes of start."
          type: string
        user:
          description: The OS user. Default root.
          type: string
      required:
        - start
      type: object
    GroupFailure:
      properties:
        at:
          format: date-time
          type: string
        grant:
          format: int64
          minimum: 0
          type: integer
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        lost:
          type: boolean
        why:
          type: string
        why_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - host
        - at
        - why
      type: object
    GroupFate:
      properties:
        group:
          type: string
        to:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        why:
          type: string
        why_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - group
      type: object
    GroupHostState:
      properties:
        barred:
          type: boolean
        by:
          type: string
        final:
          description: "Final action when restarts and moves have not helped; by default the failure is only reported. All actions but stop affect the whole host: it is barred from running groups until an operator allows it, and is shut down or rebooted."
          enum:
            - ""
            - stop
            - leave
            - shutdown
            - reboot
          type: string
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        since:
          format: date-time
          type: string
        step:
          format: int64
          minimum: 0
          type: integer
        why:
          type: string
        why_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - host
        - step
      type: object
    GroupHostWord:
      additionalProperties: false
      properties:
        barred:
          type: boolean
        why:
          type: string
      required:
        - barred
      type: object
    GroupMonitor:
      additionalProperties: false
      properties:
        always:
          description: Also check on a host that does not run the group, and do not start it there after a failure.
          type: boolean
        command:
          $ref: "#/components/schemas/MonitorCommand"
          description: Runs a command.
        disk:
          $ref: "#/components/schemas/MonitorDisk"
          description: Checks a directory's file system.
        final:
          description: "Final action when restarts and moves have not helped; by default the failure is only reported. All actions but stop affect the whole host: it is barred from running groups until an operator allows it, and is shut down or rebooted."
          enum:
            - ""
            - stop
            - leave
            - shutdown
            - reboot
          type: string
        guest_probe:
          $ref: "#/components/schemas/MonitorGuestProbe"
          description: Checks probes in virtual machines.
        http:
          $ref: "#/components/schemas/MonitorHTTP"
          description: Requests a URL.
        interface:
          $ref: "#/components/schemas/MonitorInterface"
          description: Checks a network link.
        interval:
          description: "The time between two checks: 100ms to 24h."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        moves:
          description: How often the group then moves to the other host. Default 1.
          format: int64
          type: integer
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        nfs:
          $ref: "#/components/schemas/MonitorNFS"
          description: Reads an exported directory.
        ping:
          $ref: "#/components/schemas/MonitorPing"
          description: Sends ICMP echo requests.
        process:
          $ref: "#/components/schemas/MonitorProcess"
          description: Checks that a process runs.
        resource:
          $ref: "#/components/schemas/MonitorResource"
          description: Checks a resource of the group.
        restarts:
          description: How often the target is restarted on the same host.
          format: int64
          type: integer
        retries:
          description: Consecutive checks that may fail before the monitor does.
          format: int64
          type: integer
        samba:
          $ref: "#/components/schemas/MonitorSamba"
          description: Connects to an SMB share.
        target:
          description: "The resource that is restarted when the monitor fails. Default: the whole group."
          type: string
        tcp:
          $ref: "#/components/schemas/MonitorTCP"
          description: Connects to a port.
        timeout:
          description: "The limit of one check: 100ms to 1h. Default: interval."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - name
      type: object
    GroupMount:
      additionalProperties: false
      properties:
        device:
          description: What to mount.
          type: string
        options:
          description: As for mount -o.
          type: string
        path:
          description: The mount point.
          type: string
        type:
          description: "As for mount -t. Default: detect it."
          type: string
      required:
        - device
        - path
      type: object
    GroupOnHostStatus:
      properties:
        grant:
          format: int64
          minimum: 0
          type: integer
        group:
          type: string
        heard_at:
          format: date-time
          type: string
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        monitor:
          type: string
        monitors:
          items:
            $ref: "#/components/schemas/CheckStatus"
          type:
            - array
            - "null"
        phase:
          description: "State of a group or resource: broken means that its host takes no further automatic action. A group can also be moving to another host, waiting for a host that can run it, and unheard, when its host is silent."
          enum:
            - stopped
            - starting
            - running
            - stopping
            - broken
            - moving
            - waiting
            - unheard
          type: string
        problem:
          type: string
        resource:
          type: string
        resources:
          items:
            $ref: "#/components/schemas/ResourceOnHost"
          type:
            - array
            - "null"
        restarts:
          format: int64
          type: integer
        since:
          format: date-time
          type: string
        stray:
          type: string
        unfit:
          type: string
        unfit_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - host
        - group
        - grant
        - phase
        - since
      type: object
    GroupPlace:
      properties:
        group:
          type: string
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        needs:
          type: string
        needs_fact:
          $ref: "#/components/schemas/Fact"
        phase:
          description: "State of a group or resource: broken means that its host takes no further automatic action. A group can also be moving to another host, waiting for a host that can run it, and unheard, when its host is silent."
          enum:
            - stopped
            - starting
            - running
            - stopping
            - broken
            - moving
            - waiting
            - unheard
          type: string
        unfit:
          type: string
        unfit_fact:
          $ref: "#/components/schemas/Fact"
      required:
        - group
        - phase
      type: object
    GroupResource:
      additionalProperties: false
      properties:
        address:
          $ref: "#/components/schemas/GroupAddress"
          description: A floating address.
        after:
          description: Resources that start before this one, and stop after it.
          items:
            type: string
          type:
            - array
            - "null"
        exec:
          $ref: "#/components/schemas/GroupExec"
          description: Commands that start and stop a service.
        final:
          description: "Final action when restarts and moves have not helped; by default the failure is only reported. All actions but stop affect the whole host: it is barred from running groups until an operator allows it, and is shut down or rebooted."
          enum:
            - ""
            - stop
            - leave
            - shutdown
            - reboot
          type: string
        mount:
          $ref: "#/components/schemas/GroupMount"
          description: A file system.
        moves:
          description: How often the group then moves to the other host.
          format: int64
          type:
            - integer
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        start_retries:
          description: How often a failed start is retried on the same host.
          format: int64
          type: integer
        start_timeout:
          description: "The limit of a start: 1s to 1h."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        stop_timeout:
          description: "The limit of a stop, which is then forced: 1s to 1h."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        unit:
          $ref: "#/components/schemas/GroupUnit"
          description: A systemd unit.
        virtual_service:
          $ref: "#/components/schemas/GroupVirtualService"
          description: A load balancer's service.
        vm:
          $ref: "#/components/schemas/GroupVM"
          description: A libvirt domain.
      required:
        - name
      type: object
    GroupState:
      properties:
        awaits:
          type: boolean
        by:
          type: string
        event:
          description: Reason for which a group was started.
          enum:
            - start
            - failover
          type: string
        failed:
          items:
            $ref: "#/components/schemas/GroupFailure"
          type:
            - array
            - "null"
        grant:
          format: int64
          minimum: 0
          type: integer
        group:
          type: string
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        leaving:
          type: boolean
        moves:
          format: int64
          type: integer
        paused:
          items:
            type: string
          type:
            - array
            - "null"
        since:
          format: date-time
          type: string
        step:
          format: int64
          minimum: 0
          type: integer
        to:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        wanted:
          type: boolean
        why:
          type: string
        why_fact:
          $ref: "#/components/schemas/Fact"
        within:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - group
        - step
        - wanted
        - grant
      type: object
    GroupStatus:
      properties:
        apart:
          items:
            type: string
          type:
            - array
            - "null"
        built_in:
          readOnly: true
          type: boolean
        description:
          type: string
        failback:
          type: boolean
        hosts:
          items:
            description: "Member of the cluster: managers a and b, third vote w."
            enum:
              - a
              - b
              - w
            type: string
          type:
            - array
            - "null"
        manual:
          type: boolean
        monitors:
          items:
            $ref: "#/components/schemas/GroupMonitor"
          type:
            - array
            - "null"
        name:
          type: string
        need:
          readOnly: true
          type: string
        need_fact:
          $ref: "#/components/schemas/Fact"
          readOnly: true
        "on":
          items:
            $ref: "#/components/schemas/GroupOnHostStatus"
          readOnly: true
          type:
            - array
            - "null"
        problem:
          readOnly: true
          type: string
        problem_fact:
          $ref: "#/components/schemas/Fact"
          readOnly: true
        resources:
          items:
            $ref: "#/components/schemas/GroupResource"
          type:
            - array
            - "null"
        revision:
          format: int64
          minimum: 0
          type: integer
        state:
          $ref: "#/components/schemas/GroupState"
          readOnly: true
        stop_within:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - state
        - name
        - resources
      type: object
    GroupUnit:
      additionalProperties: false
      properties:
        unit:
          description: The systemd unit.
          type: string
      required:
        - unit
      type: object
    GroupVM:
      additionalProperties: false
      properties:
        domain:
          description: The libvirt domain.
          type: string
        uri:
          description: Default qemu:///system.
          type: string
      required:
        - domain
      type: object
    GroupVirtualService:
      additionalProperties: false
      properties:
        address:
          description: The address to which clients connect.
          format: ip
          type: string
        check:
          $ref: "#/components/schemas/RealServerCheck"
          description: The health check of each real server.
        fallback:
          $ref: "#/components/schemas/RealServer"
          description: Receives new connections while no real server does.
        firewall_mark:
          description: Selects packets by their mark instead of address, port and protocol.
          format: int32
          minimum: 0
          type: integer
        forwarding:
          description: "How packets get to the real servers, the default first: by direct routing, by masquerading, or through a tunnel."
          enum:
            - dr
            - nat
            - tun
          type: string
        persistence_timeout:
          description: How long a client returns to the same real server.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        port:
          description: The port to which clients connect.
          format: int64
          type: integer
        protocol:
          description: Protocol of a virtual service, the default first.
          enum:
            - tcp
            - udp
          type: string
        real_servers:
          description: The servers that receive the connections.
          items:
            $ref: "#/components/schemas/RealServer"
          type:
            - array
            - "null"
        scheduler:
          description: How the real server of a new connection is chosen, as in ipvsadm(8), the default first.
          enum:
            - wlc
            - lc
            - wrr
            - rr
            - lblc
            - lblcr
            - dh
            - sh
            - sed
            - nq
          type: string
        scope:
          description: Adds its nodes as real servers.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        scope_port:
          description: Their port, with NAT.
          format: int64
          type: integer
        setup:
          description: The real servers' agents configure their hosts for the forwarding method.
          type: boolean
        sync:
          $ref: "#/components/schemas/ConnectionSync"
          description: Replicates connections to the other director.
      required:
        - address
        - port
        - real_servers
      type: object
    GroupWord:
      additionalProperties: false
      properties:
        host:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        monitor:
          type: string
        verb:
          description: "Group operation: start on the given host, or on the first eligible one; stop; move to the given host, or to the other one; clear its failures, so that every host is eligible again; pause or continue the given monitor, or all."
          enum:
            - start
            - stop
            - move
            - clear
            - pause
            - continue
          type: string
      required:
        - verb
      type: object
    GuestBPF:
      additionalProperties: false
      properties:
        object:
          description: The ELF file in base64.
          type: string
      required:
        - object
      type: object
    GuestGuest:
      additionalProperties: false
      properties:
        hypervisor:
          description: The node or scope whose agents may host the guest. The managers' hosts always may.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        name:
          description: The guest's node.
          type: string
        probes:
          description: The probes that should be loaded.
          items:
            $ref: "#/components/schemas/GuestProbe"
          type:
            - array
            - "null"
      required:
        - name
      type: object
    GuestKprobe:
      additionalProperties: false
      properties:
        args:
          description: NAME=FETCHARG[:TYPE], in the syntax of kprobe_events.
          items:
            type: string
          type:
            - array
            - "null"
        filter:
          description: A trace event filter, evaluated in the kernel.
          type: string
        return:
          description: Probe the return instead of the entry.
          type: boolean
        symbol:
          description: The kernel function.
          type: string
      required:
        - symbol
      type: object
    GuestModule:
      additionalProperties: false
      properties:
        object:
          description: The uncompressed .ko file in base64.
          type: string
        parameters:
          description: NAME=VALUE.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - object
      type: object
    GuestNetwork:
      additionalProperties: false
      properties:
        retransmits:
          description: "One record for this many retransmissions. Default: 100."
          format: int64
          type: integer
      type: object
    GuestNoOptions:
      additionalProperties: false
      type: object
    GuestProbe:
      additionalProperties: false
      properties:
        bpf:
          $ref: "#/components/schemas/GuestBPF"
          description: Loads a BPF program.
        disk:
          $ref: "#/components/schemas/GuestNoOptions"
          description: I/O and file system errors.
        kernel:
          $ref: "#/components/schemas/GuestNoOptions"
          description: Oopses, hung tasks, lockups and hardware errors.
        kprobe:
          $ref: "#/components/schemas/GuestKprobe"
          description: Reports calls of a kernel function.
        memory:
          $ref: "#/components/schemas/GuestNoOptions"
          description: OOM kills.
        module:
          $ref: "#/components/schemas/GuestModule"
          description: Loads a kernel module.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        network:
          $ref: "#/components/schemas/GuestNetwork"
          description: Watches the network.
        process:
          $ref: "#/components/schemas/GuestProcess"
          description: Watches processes.
        severity:
          description: "Of the records of a kprobe, tracepoint, BPF object or module. Default: info."
          type: string
        tracepoint:
          $ref: "#/components/schemas/GuestTracepoint"
          description: Reports a kernel tracepoint.
      required:
        - name
      type: object
    GuestProbeStatus:
      properties:
        error:
          type: string
        missing:
          description: The names of a process probe that no process has.
          items:
            type: string
          type:
            - array
            - "null"
        name:
          type: string
        revision:
          type: string
        state:
          enum:
            - loaded
            - pending
            - failed
          type: string
        target:
          type: string
        type:
          type: string
      required:
        - name
        - revision
        - state
      type: object
    GuestProcess:
      additionalProperties: false
      properties:
        names:
          description: "Process names as in ps -o comm. Default: any process that crashes or gets SIGKILL."
          items:
            type: string
          type:
            - array
            - "null"
      type: object
    GuestStatus:
      properties:
        channel:
          type: string
        guest:
          type: string
        host:
          description: The manager or agent on its hypervisor.
          type: string
        kernel:
          type: string
        kernel_path:
          description: Exits reach the host without the guest's user space.
          type: boolean
        lost:
          description: Records that were dropped or malformed.
          format: int64
          minimum: 0
          type: integer
        probes:
          items:
            $ref: "#/components/schemas/GuestProbeStatus"
          type:
            - array
            - "null"
        problem:
          description: Why an agent that has the guest may not host it.
          type: string
        records:
          description: Received since the host connected.
          format: int64
          minimum: 0
          type: integer
        revision:
          description: Of the probes that the host wants loaded.
          type: string
        state:
          enum:
            - running
            - silent
            - panicked
            - absent
          type: string
      required:
        - guest
        - state
        - kernel_path
        - records
        - lost
      type: object
    GuestTracepoint:
      additionalProperties: false
      properties:
        event:
          description: SYSTEM:EVENT, such as sched:sched_process_exec.
          type: string
        filter:
          description: A trace event filter, evaluated in the kernel.
          type: string
      required:
        - event
      type: object
    HostReset:
      properties:
        at:
          format: date-time
          type: string
        back_at:
          format: date-time
          type: string
        cause:
          type: string
      required:
        - at
        - cause
      type: object
    HostStatus:
      properties:
        addresses:
          items:
            $ref: "#/components/schemas/AddressStatus"
          type:
            - array
            - "null"
        checks:
          items:
            $ref: "#/components/schemas/CheckStatus"
          type:
            - array
            - "null"
        last_reset:
          $ref: "#/components/schemas/HostReset"
        paths:
          items:
            $ref: "#/components/schemas/PathStatus"
          type:
            - array
            - "null"
        peer_runs:
          type: boolean
        process:
          $ref: "#/components/schemas/ProcessStatus"
        started_at:
          format: date-time
          type: string
      required:
        - process
      type: object
    Identity:
      properties:
        local:
          description: At the manager's local socket.
          type: boolean
        member:
          description: The manager that answers.
          enum:
            - a
            - b
            - w
          type: string
        name:
          description: User, or token and its name.
          type: string
        role:
          description: admin, operator, viewer, or the names of custom roles, separated by commas.
          type: string
      required:
        - name
        - role
        - local
        - member
      type: object
    Imported:
      properties:
        differences:
          items:
            $ref: "#/components/schemas/Difference"
          type:
            - array
            - "null"
        dry_run:
          description: Nothing was changed.
          type: boolean
      required:
        - differences
      type: object
    IntakeSettings:
      additionalProperties: false
      properties:
        communities:
          description: "The accepted SNMP communities. Default: all."
          items:
            type: string
          type:
            - array
            - "null"
        custom_trap_tokens:
          description: SHA-256 hashes of the bearer tokens that custom traps must carry.
          items:
            type: string
          type:
            - array
            - "null"
        dedup:
          additionalProperties:
            $ref: "#/components/schemas/DedupRule"
          description: The deduplication rule of each kind of trap.
          type: object
        revision:
          description: Rises with each change. In a request, the revision that the change was made from.
          format: int64
          minimum: 0
          type: integer
        snmp_timeliness:
          description: Refuse SNMPv3 traps outside the time window of RFC 3414.
          type: boolean
        snmp_users:
          description: The users of SNMPv3 traps.
          items:
            $ref: "#/components/schemas/SNMPUser"
          type:
            - array
            - "null"
        sources:
          description: Rules for senders. The first that matches applies.
          items:
            $ref: "#/components/schemas/SourceRule"
          type:
            - array
            - "null"
        time_zone:
          description: "An IANA name such as Asia/Tokyo. Default: UTC."
          type: string
      required:
        - revision
        - dedup
      type: object
    InternalField:
      properties:
        fact:
          $ref: "#/components/schemas/Fact"
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
            - ""
          type: string
        topic:
          type: string
      required:
        - member
        - topic
      type: object
    Inventory:
      additionalProperties: false
      properties:
        engine:
          description: Its SNMP engine ID.
          type: string
        firmware:
          description: Its firmware version.
          type: string
        host_key:
          description: The fingerprint of its SSH host key.
          type: string
        model:
          description: The device's model.
          type: string
        serial:
          description: Its serial number.
          type: string
        system_name:
          description: The name that it reports by SNMP.
          type: string
      type: object
    Job:
      additionalProperties: false
      properties:
        approval:
          $ref: "#/components/schemas/JobApproval"
          description: Asks a person.
        calendar:
          description: Skip it unless this calendar operates when the session starts.
          type: string
        deadlines:
          description: When it must have started or ended.
          items:
            $ref: "#/components/schemas/JobDeadline"
          type:
            - array
            - "null"
        decided_by:
          description: "The jobs of a net whose worst end is the net's. Default: those that no other job waits for."
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        ends:
          $ref: "#/components/schemas/JobEnds"
          description: Which end values are normal or a warning.
        file:
          $ref: "#/components/schemas/JobFile"
          description: Waits for a file.
        hold:
          description: Wait until an operator releases it.
          type: boolean
        http:
          $ref: "#/components/schemas/JobHTTP"
          description: Sends an HTTP request.
        id:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        if_skipped:
          description: The end value if it is skipped.
          format: int64
          type: integer
        if_unknown:
          description: "The end value of a run whose outcome is unknown. Default: wait for an operator."
          format: int64
          type: integer
        if_unmet:
          description: The end value if its conditions can never be met.
          format: int64
          type: integer
        jobs:
          description: The jobs of a net.
          items:
            $ref: "#/components/schemas/Job"
          type:
            - array
            - "null"
        lb:
          $ref: "#/components/schemas/JobBalancer"
          description: Drains or enables a real server.
        monitor:
          $ref: "#/components/schemas/JobMonitor"
          description: Runs a monitor once.
        name:
          description: A title for people.
          type: string
        nodes:
          description: How it is spread over the nodes of a scope.
          type: string
        notify:
          description: Any of start, end, failure and late.
          items:
            enum:
              - start
              - end
              - failure
              - late
            type: string
          type:
            - array
            - "null"
        "on":
          description: The node or scope where it runs.
          type: string
        queue:
          description: A job queue, which bounds how many jobs run at once.
          type: string
        repeat:
          $ref: "#/components/schemas/JobRepeat"
          description: Runs it several times.
        run:
          $ref: "#/components/schemas/JobCommand"
          description: Runs a command or script.
        skip:
          description: Skip it at its turn.
          type: boolean
        start:
          $ref: "#/components/schemas/JobStart"
          description: Starts a session of another unit.
        start_within:
          description: How long an agent has to begin the run.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        transfer:
          $ref: "#/components/schemas/JobTransfer"
          description: Copies files between nodes.
        when:
          $ref: "#/components/schemas/JobCondition"
          description: What it waits for.
      required:
        - id
      type: object
    JobApproval:
      additionalProperties: false
      properties:
        binding:
          description: Only these users can skip or bypass it.
          type: boolean
        question:
          description: What the person is asked.
          type: string
        users:
          description: "Who may answer. Default: everybody who may operate jobs."
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - question
      type: object
    JobBalancer:
      additionalProperties: false
      properties:
        drain:
          description: The virtual service, as GROUP or GROUP/RESOURCE, in which to drain the job's node.
          type: string
        enable:
          description: The virtual service in which to enable the job's node.
          type: string
        timeout:
          description: "Default: half of start_within."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      type: object
    JobCommand:
      additionalProperties: false
      properties:
        append_file:
          description: Append to output_file.
          type: boolean
        command:
          description: The command line.
          type: string
        directory:
          description: The working directory.
          type: string
        env:
          additionalProperties:
            type: string
          description: Environment variables, by name.
          type: object
        grace:
          description: How long a stopped run has before it is killed.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        keep_output:
          description: How many bytes of output are kept.
          format: int64
          type: integer
        login:
          description: Run it in the user's login environment.
          type: boolean
        output_file:
          description: A file on the node that gets the output.
          type: string
        script:
          description: A script to run on the node.
          type: string
        stop_command:
          description: Stops the run, instead of a signal.
          type: string
        user:
          description: The OS user.
          type: string
      type: object
    JobCondition:
      additionalProperties: false
      properties:
        all:
          description: Conditions that must all be met.
          items:
            $ref: "#/components/schemas/JobCondition"
          type:
            - array
            - "null"
        any:
          description: Conditions of which one must be met.
          items:
            $ref: "#/components/schemas/JobCondition"
          type:
            - array
            - "null"
        elapsed:
          description: A time since the session's start.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        ended:
          description: The end statuses that count.
          items:
            description: End status; any is valid only in conditions.
            enum:
              - normal
              - warning
              - abnormal
              - any
            type: string
          type:
            - array
            - "null"
        is:
          description: The value that it must have.
          type: string
        job:
          description: A job that must have ended; by default as normal.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        not:
          description: A value that it must not have.
          type: string
        time:
          description: A time of day.
          type: string
        unit:
          description: Wait for a session of this unit instead.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        unless_stopped:
          description: Keep the condition open while its job is stopped.
          type: boolean
        values:
          description: The end values, or numbers in the variable, that count.
          type: string
        variable:
          description: The variable to compare.
          type: string
        within:
          description: An end up to this long before the session's start also counts.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      type: object
    JobDeadline:
      additionalProperties: false
      properties:
        elapsed:
          description: By this time after the session's start.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        else:
          description: "start, hold, skip or stop. Default: only report it."
          enum:
            - start
            - hold
            - release
            - skip
            - stop
            - end
            - approve
            - deny
            - resume
          type: string
        must:
          description: start or end.
          type: string
        running:
          description: By this time after the job's own start.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        time:
          description: By this time of day.
          type: string
      required:
        - must
      type: object
    JobEnds:
      additionalProperties: false
      properties:
        normal:
          description: Default 0, and 200..299 for HTTP.
          type: string
        warning:
          description: "Default: none, and 1 for a net or session."
          type: string
      type: object
    JobFile:
      additionalProperties: false
      properties:
        event:
          description: exists (default), created, changed or deleted.
          type: string
        path:
          description: The name may have * and ?.
          type: string
        settled:
          description: How long it must not have been written to.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        timeout:
          description: "Default: none."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - path
      type: object
    JobHTTP:
      additionalProperties: false
      properties:
        body:
          description: The body of the request.
          type: string
        headers:
          additionalProperties:
            type: string
          description: Further HTTP headers, by name.
          type: object
        method:
          description: Default GET.
          type: string
        timeout:
          description: Default 30s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        url:
          description: The URL to send the request to.
          type: string
      required:
        - url
      type: object
    JobMonitor:
      additionalProperties: false
      properties:
        name:
          description: The monitor.
          type: string
      required:
        - name
      type: object
    JobQueue:
      properties:
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        places:
          description: The number of jobs that may run at once; 0 is unlimited.
          format: int64
          type: integer
      required:
        - name
        - places
      type: object
    JobRepeat:
      additionalProperties: false
      properties:
        interval:
          description: The pause between two runs.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        times:
          description: "The most runs, including the first: 2 to 1000."
          format: int64
          type: integer
        until:
          description: The end statuses that stop the repetition.
          items:
            description: End status; any is valid only in conditions.
            enum:
              - normal
              - warning
              - abnormal
              - any
            type: string
          type:
            - array
            - "null"
      required:
        - times
      type: object
    JobStart:
      additionalProperties: false
      properties:
        job:
          description: "A job or net of it. Default: the whole unit."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        unit:
          description: The job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        variables:
          additionalProperties:
            type: string
          description: Values of its variables, by name.
          type: object
      required:
        - unit
      type: object
    JobStep:
      properties:
        at:
          format: date-time
          type: string
        detail:
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        nodes:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        reason:
          description: "Why a job ended: failed means that it could not be started, unmet that its conditions can never be met, set that an operator set its end."
          enum:
            - ran
            - failed
            - skipped
            - unmet
            - stopped
            - set
          type: string
        text:
          type: string
      required:
        - job
        - at
      type: object
    JobTransfer:
      additionalProperties: false
      properties:
        directory:
          description: Where they are put.
          type: string
        from:
          description: The sending node, or a scope of which one node sends.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        mode:
          description: "Such as 0644. Default: that of the source."
          type: string
        path:
          description: The files. The name may have * and ?.
          type: string
        sender:
          description: "Set in sessions: the run that has sent the files."
          type: string
        step:
          description: "Set in sessions: send or receive."
          type: string
        user:
          description: "Their owner. Default: the agent's user."
          type: string
      required:
        - from
        - path
        - directory
      type: object
    JobTrigger:
      properties:
        by:
          type: string
        due:
          format: date-time
          type: string
        kind:
          type: string
        run:
          type: string
        values:
          additionalProperties:
            type: string
          type: object
      required:
        - kind
      type: object
    JobUnit:
      additionalProperties: false
      properties:
        alone:
          description: Refuse a session while another one of this unit is open.
          type: boolean
        approval:
          $ref: "#/components/schemas/JobApproval"
          description: Asks a person.
        calendar:
          description: Skip it unless this calendar operates when the session starts.
          type: string
        deadlines:
          description: When it must have started or ended.
          items:
            $ref: "#/components/schemas/JobDeadline"
          type:
            - array
            - "null"
        decided_by:
          description: "The jobs of a net whose worst end is the net's. Default: those that no other job waits for."
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        ends:
          $ref: "#/components/schemas/JobEnds"
          description: Which end values are normal or a warning.
        every_run:
          description: Each due time, file and event counts, so a later success settles no earlier failure.
          type: boolean
        file:
          $ref: "#/components/schemas/JobFile"
          description: Waits for a file.
        hold:
          description: Wait until an operator releases it.
          type: boolean
        http:
          $ref: "#/components/schemas/JobHTTP"
          description: Sends an HTTP request.
        id:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        if_busy:
          description: With wait, such a session waits for its turn instead.
          enum:
            - wait
          type: string
        if_skipped:
          description: The end value if it is skipped.
          format: int64
          type: integer
        if_unknown:
          description: "The end value of a run whose outcome is unknown. Default: wait for an operator."
          format: int64
          type: integer
        if_unmet:
          description: The end value if its conditions can never be met.
          format: int64
          type: integer
        jobs:
          description: The jobs of a net.
          items:
            $ref: "#/components/schemas/Job"
          type:
            - array
            - "null"
        lb:
          $ref: "#/components/schemas/JobBalancer"
          description: Drains or enables a real server.
        monitor:
          $ref: "#/components/schemas/JobMonitor"
          description: Runs a monitor once.
        name:
          description: A title for people.
          type: string
        nodes:
          description: How it is spread over the nodes of a scope.
          type: string
        notify:
          description: Any of start, end, failure and late.
          items:
            enum:
              - start
              - end
              - failure
              - late
            type: string
          type:
            - array
            - "null"
        "on":
          description: The node or scope where it runs.
          type: string
        queue:
          description: A job queue, which bounds how many jobs run at once.
          type: string
        repeat:
          $ref: "#/components/schemas/JobRepeat"
          description: Runs it several times.
        revision:
          description: Rises with each change. In a request, the revision that the change was made from.
          format: int64
          minimum: 0
          type: integer
        run:
          $ref: "#/components/schemas/JobCommand"
          description: Runs a command or script.
        runbook:
          description: What to do if it fails, or a link to that.
          type: string
        skip:
          description: Skip it at its turn.
          type: boolean
        start:
          $ref: "#/components/schemas/JobStart"
          description: Starts a session of another unit.
        start_within:
          description: How long an agent has to begin the run.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        time_zone:
          description: "An IANA name such as Asia/Tokyo. Default: UTC."
          type: string
        transfer:
          $ref: "#/components/schemas/JobTransfer"
          description: Copies files between nodes.
        variables:
          description: The variables of its sessions.
          items:
            $ref: "#/components/schemas/JobVariable"
          type:
            - array
            - "null"
        when:
          $ref: "#/components/schemas/JobCondition"
          description: What it waits for.
      required:
        - id
      type: object
    JobUnitHead:
      properties:
        description:
          type: string
        id:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        jobs:
          format: int64
          type: integer
        name:
          type: string
        revision:
          format: int64
          minimum: 0
          type: integer
      required:
        - id
        - revision
        - jobs
      type: object
    JobVariable:
      additionalProperties: false
      properties:
        ask:
          description: The question to whoever starts a session.
          type: string
        choices:
          description: The allowed answers.
          items:
            type: string
          type:
            - array
            - "null"
        job:
          description: Take the value from this job's standard output.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        name:
          description: Letters, digits and _, a letter first.
          type: string
        pattern:
          description: A regular expression, whose first group is the value.
          type: string
        type:
          description: The type of the value.
          type: string
        value:
          description: The default.
          type: string
      required:
        - name
      type: object
    JobWait:
      properties:
        detail:
          type: string
        for:
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        until:
          format: date-time
          type: string
      required:
        - job
        - for
      type: object
    JoinToken:
      properties:
        expires_at:
          format: date-time
          type: string
        install_powershell:
          description: The same for Windows.
          type: string
        install_sh:
          description: "For an enrolment token: the command that installs and enrols an agent on Linux."
          type: string
        token:
          type: string
      required:
        - token
        - expires_at
      type: object
    KeyringSecretKey:
      properties:
        generation:
          description: 0 is the key that the cluster was created with.
          format: int64
          type: integer
        rotated_at:
          format: date-time
          type: string
      required:
        - generation
      type: object
    LbDrain:
      properties:
        at:
          format: date-time
          type: string
        by:
          type: string
      required:
        - by
        - at
      type: object
    LbFinding:
      properties:
        level:
          enum:
            - ok
            - warning
            - failed
          type: string
        message:
          type: string
        service:
          type: string
        subject:
          description: The director or a real server.
          type: string
      required:
        - level
        - message
      type: object
    LbOperation:
      additionalProperties: false
      properties:
        server:
          description: A node, an address, or an address with its port.
          maxLength: 64
          minLength: 1
          type: string
        service:
          description: GROUP or GROUP/RESOURCE.
          maxLength: 129
          minLength: 1
          type: string
        verb:
          enum:
            - drain
            - enable
          type: string
      required:
        - verb
        - service
        - server
      type: object
    LbServer:
      properties:
        active_connections:
          format: int64
          type: integer
        address:
          type: string
        detail:
          description: Why its health check fails.
          type: string
        drain:
          $ref: "#/components/schemas/LbDrain"
        in_table:
          type: boolean
        inactive_connections:
          format: int64
          type: integer
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        rate:
          $ref: "#/components/schemas/LbTraffic"
          description: Per second, as the kernel estimates it.
        state:
          enum:
            - healthy
            - unchecked
            - checking
            - unhealthy
            - draining
            - drained
            - leaving
            - fallback
            - standby
            - unknown
          type: string
        total:
          $ref: "#/components/schemas/LbTraffic"
        weight:
          format: int64
          type: integer
      required:
        - address
        - state
        - in_table
        - weight
        - active_connections
        - inactive_connections
      type: object
    LbService:
      properties:
        current:
          description: The director has applied all drains and scope changes.
          type: boolean
        director:
          description: The host that reports the service.
          enum:
            - a
            - b
            - w
          type: string
        forwarding:
          description: "How packets get to the real servers, the default first: by direct routing, by masquerading, or through a tunnel."
          enum:
            - dr
            - nat
            - tun
          type: string
        name:
          description: GROUP/RESOURCE.
          type: string
        persistence_timeout:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        rate:
          $ref: "#/components/schemas/LbTraffic"
        scheduler:
          description: How the real server of a new connection is chosen, as in ipvsadm(8), the default first.
          enum:
            - wlc
            - lc
            - wrr
            - rr
            - lblc
            - lblcr
            - dh
            - sh
            - sed
            - nq
          type: string
        selector:
          description: Such as tcp 192.0.2.20:80 or fwmark 7.
          type: string
        servers:
          items:
            $ref: "#/components/schemas/LbServer"
          type:
            - array
            - "null"
        stopped:
          description: Its group is stopped.
          type: boolean
        total:
          $ref: "#/components/schemas/LbTraffic"
        warnings:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - name
        - selector
        - scheduler
        - forwarding
        - current
        - servers
      type: object
    LbTraffic:
      properties:
        bytes_in:
          format: int64
          minimum: 0
          type: integer
        bytes_out:
          format: int64
          minimum: 0
          type: integer
        connections:
          format: int64
          minimum: 0
          type: integer
        packets_in:
          format: int64
          minimum: 0
          type: integer
        packets_out:
          format: int64
          minimum: 0
          type: integer
      required:
        - connections
        - packets_in
        - packets_out
        - bytes_in
        - bytes_out
      type: object
    LocalStatus:
      properties:
        database_bytes:
          format: int64
          type: integer
        days_until_full:
          format: int64
          type: integer
        detail:
          type: string
        detail_fact:
          $ref: "#/components/schemas/Fact"
        free_bytes:
          format: int64
          minimum: 0
          type: integer
        host:
          $ref: "#/components/schemas/HostStatus"
        intake_paused:
          type: boolean
        low_space:
          type: boolean
        memory_bytes:
          format: int64
          type: integer
        queues:
          items:
            $ref: "#/components/schemas/QueueStatus"
          type:
            - array
            - "null"
        receivers:
          items:
            $ref: "#/components/schemas/ReceiverStatus"
          type:
            - array
            - "null"
        recent_low_space:
          type: boolean
        spool:
          $ref: "#/components/schemas/SpoolStatus"
        started_at:
          format: date-time
          type: string
        state:
          type: string
        supports:
          format: int32
          minimum: 0
          type: integer
        transfers:
          $ref: "#/components/schemas/TransferStatus"
        version:
          type: string
      required:
        - version
        - state
        - database_bytes
        - free_bytes
        - spool
        - transfers
        - host
      type: object
    Login:
      properties:
        expires_at:
          format: date-time
          type: string
        token:
          description: "Send it as Authorization: Bearer."
          type: string
      required:
        - token
        - expires_at
      type: object
    Maintenance:
      properties:
        by:
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        reason:
          type: string
        until:
          format: date-time
          type: string
      required:
        - member
        - until
        - by
      type: object
    MemberStatus:
      properties:
        address:
          type: string
        applied:
          format: int64
          minimum: 0
          type: integer
        clock_offset:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        commit:
          format: int64
          minimum: 0
          type: integer
        hash:
          type: string
        lag:
          format: int64
          minimum: 0
          type: integer
        last_log:
          format: int64
          minimum: 0
          type: integer
        local:
          $ref: "#/components/schemas/LocalStatus"
        log_bytes:
          format: int64
          type: integer
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        problem:
          type: string
        reachable:
          type: boolean
        role:
          type: string
        term:
          format: int64
          minimum: 0
          type: integer
      required:
        - member
        - reachable
        - last_log
        - commit
        - applied
        - lag
        - clock_offset
        - log_bytes
        - local
      type: object
    MibFile:
      additionalProperties: false
      properties:
        name:
          maxLength: 4096
          type: string
        text:
          type: string
      required:
        - name
        - text
      type: object
    MibModule:
      additionalProperties: false
      properties:
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        objects:
          description: The module's named OIDs.
          items:
            $ref: "#/components/schemas/MibObject"
          type:
            - array
            - "null"
        types:
          additionalProperties:
            additionalProperties:
              type: string
            type: object
          description: Enumerated types, for modules that import them.
          type: object
      required:
        - name
      type: object
    MibObject:
      additionalProperties: false
      properties:
        labels:
          additionalProperties:
            type: string
          description: The names of enumerated values.
          type: object
        name:
          description: The object's name in the module.
          type: string
        oid:
          description: The numeric OID.
          type: string
        trap:
          description: It is a notification.
          type: boolean
      required:
        - name
        - oid
      type: object
    MibReport:
      properties:
        missing_imports:
          description: Imported modules that are not known. No OID needs them, but labels of values may.
          items:
            type: string
          type:
            - array
            - "null"
        module:
          type: string
        names:
          format: int64
          type: integer
        traps:
          format: int64
          type: integer
      required:
        - module
        - names
        - traps
      type: object
    Milestone:
      properties:
        at:
          format: date-time
          type: string
        entry:
          format: int64
          minimum: 0
          type: integer
        hash:
          type: string
        next_event:
          format: int64
          minimum: 0
          type: integer
        term:
          format: int64
          minimum: 0
          type: integer
      required:
        - entry
        - term
        - hash
        - next_event
        - at
      type: object
    MonitorCommand:
      additionalProperties: false
      properties:
        command:
          description: The command line.
          type: string
        user:
          description: The OS user. Default root.
          type: string
      required:
        - command
      type: object
    MonitorDisk:
      additionalProperties: false
      properties:
        directory:
          description: A directory on the file system.
          type: string
        min_free:
          description: The free bytes that it must have.
          format: int64
          minimum: 0
          type: integer
      required:
        - directory
      type: object
    MonitorGuestProbe:
      additionalProperties: false
      properties:
        boot_timeout:
          description: How long a guest may take to start its processes. Default 3m.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        guests:
          description: Nodes, of which at least one must run on the host.
          items:
            type: string
          type:
            - array
            - "null"
        probes:
          description: The probes to check.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - guests
      type: object
    MonitorHTTP:
      additionalProperties: false
      properties:
        contains:
          description: A string that must be in the first 64 KiB of the response.
          type: string
        insecure:
          description: Accept any certificate.
          type: boolean
        url:
          description: The URL to send the request to.
          type: string
      required:
        - url
      type: object
    MonitorInterface:
      additionalProperties: false
      properties:
        name:
          description: The network interface.
          type: string
      required:
        - name
      type: object
    MonitorNFS:
      additionalProperties: false
      properties:
        directory:
          description: The exported directory.
          type: string
        port:
          description: "Default: ask the port mapper."
          format: int64
          type: integer
        server:
          description: "Default: the host's own address."
          type: string
      required:
        - directory
      type: object
    MonitorPing:
      additionalProperties: false
      properties:
        addresses:
          description: The addresses to ping.
          items:
            format: ip
            type: string
          type:
            - array
            - "null"
        quorum:
          description: How many of them must answer.
          format: int64
          type: integer
      required:
        - addresses
      type: object
    MonitorProcess:
      additionalProperties: false
      properties:
        name:
          description: The name of a program.
          type: string
        pid_file:
          description: A file with the process ID.
          type: string
        resource:
          description: An asynchronous exec resource, or a unit resource.
          type: string
      type: object
    MonitorResource:
      additionalProperties: false
      properties:
        name:
          description: The resource.
          type: string
      required:
        - name
      type: object
    MonitorSamba:
      additionalProperties: false
      properties:
        password_file:
          description: A file on the host that only root can read.
          type: string
        printer:
          description: The share is a printer, not a disk.
          type: boolean
        server:
          description: ADDRESS or ADDRESS:PORT. Default 127.0.0.1.
          type: string
        share:
          description: The name of the share.
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - share
      type: object
    MonitorTCP:
      additionalProperties: false
      properties:
        address:
          description: ADDRESS:PORT.
          type: string
      required:
        - address
      type: object
    MonitoringCommand:
      additionalProperties: false
      properties:
        delta:
          description: "With format number or values: use the difference from the previous check."
          type: boolean
        env:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Environment variables, by name.
          type: object
        format:
          description: nagios (default), number for one bare number, or values for lines of name,value.
          type: string
        run:
          description: The program and its arguments.
          items:
            type: string
          type:
            - array
            - "null"
        user:
          description: "Default: the agent's."
          type: string
      required:
        - run
      type: object
    MonitoringCredential:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        snmp:
          $ref: "#/components/schemas/MonitoringSNMPCredential"
          description: For nodes that have no community or user of their own.
        sql:
          $ref: "#/components/schemas/MonitoringSQLCredential"
          description: For SQL checks that name no user.
        ssh:
          $ref: "#/components/schemas/MonitoringSSHCredential"
          description: For nodes that have no user of their own.
        winrm:
          $ref: "#/components/schemas/MonitoringWinRMCredential"
          description: For nodes that have no user of their own.
      required:
        - name
      type: object
    MonitoringDNS:
      additionalProperties: false
      properties:
        expect:
          description: Must match one answer.
          type: string
        host:
          description: "Default: the node's address."
          type: string
        name:
          description: The name to resolve.
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        type:
          description: A (default), AAAA, CNAME, MX, NS, PTR, SOA, SRV or TXT.
          type: string
      required:
        - name
      type: object
    MonitoringDNSTarget:
      additionalProperties: false
      properties:
        name:
          description: The name to resolve.
          type: string
        port:
          description: Required for A and AAAA.
          format: int32
          minimum: 0
          type: integer
        type:
          description: Default SRV.
          enum:
            - SRV
            - A
            - AAAA
          type: string
      required:
        - name
      type: object
    MonitoringDisk:
      additionalProperties: false
      properties:
        path:
          description: "Default: discover all local file systems."
          type: string
      type: object
    MonitoringEndpoint:
      additionalProperties: false
      properties:
        host:
          description: "Default: the node's address."
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
      type: object
    MonitoringEventLog:
      additionalProperties: false
      properties:
        from_start:
          description: Also read what the log already contains.
          type: boolean
        ids:
          description: Only these event IDs.
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        ignore:
          description: No records whose text matches.
          type: string
        level:
          description: "The least severe level to keep: critical, error, warning or information. Default: all."
          type: string
        match:
          description: Only records whose text matches.
          type: string
        name:
          description: A log or channel, such as System.
          type: string
      required:
        - name
      type: object
    MonitoringHTTP:
      additionalProperties: false
      properties:
        body:
          description: The body of the request.
          type: string
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        client_cert:
          description: A PEM certificate, followed by any intermediate ones.
          type: string
        client_key:
          description: The unencrypted PEM key of client_cert.
          format: password
          type: string
        contains:
          description: A string that the response must contain.
          type: string
        expect:
          description: Must match the body. Named groups are variables of later steps.
          type: string
        headers:
          additionalProperties:
            type: string
          description: Further HTTP headers, by name.
          type: object
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        json:
          additionalProperties:
            type: string
          description: Paths of numbers in the body, such as queue.size, by metric name.
          type: object
        method:
          description: Default GET, or POST with a body.
          type: string
        no_redirects:
          description: A redirect is a failure, unless status lists it.
          type: boolean
        password:
          description: The account's password.
          format: password
          type: string
        proxy:
          description: An http:// or socks5:// URL.
          type: string
        proxy_password:
          description: The password at the proxy.
          format: password
          type: string
        proxy_user:
          description: The account at the proxy.
          type: string
        reject:
          description: Must not match the body.
          type: string
        secrets:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Sealed variables for URLs, headers and bodies.
          type: object
        status:
          description: "Default: 200 to 399."
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        steps:
          description: Instead of one request.
          items:
            $ref: "#/components/schemas/MonitoringStep"
          type:
            - array
            - "null"
        url:
          description: The URL to send the request to.
          type: string
        user:
          description: The account to sign in as.
          type: string
      type: object
    MonitoringLog:
      additionalProperties: false
      properties:
        encoding:
          description: utf-8 (default), shift_jis, euc-jp or iso-8859-1.
          type: string
        from_start:
          description: Also read what the files already contain.
          type: boolean
        ignore:
          description: Records that match are not sent.
          type: string
        match:
          description: Only records that match are sent.
          type: string
        path:
          description: The file name may contain * and ?.
          type: string
        start:
          description: Matches the first line of a multi-line record.
          type: string
      required:
        - path
      type: object
    MonitoringLowLimits:
      additionalProperties: false
      properties:
        critical:
          description: The limit of a critical problem.
          format: double
          type: number
        warning:
          description: The limit of a warning.
          format: double
          type: number
      type: object
    MonitoringMonitor:
      additionalProperties: false
      properties:
        agent:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Checks that the node's agent is connected.
        allow_empty:
          description: Finding no items, rows, processes or log files is healthy.
          type: boolean
        calendar:
          description: Checks run only while this calendar operates.
          type: string
        command:
          $ref: "#/components/schemas/MonitoringCommand"
          description: Runs a command or Nagios plugin.
        confirm:
          description: Consecutive bad results before an alert is raised or gets worse. Default 1.
          format: int64
          type: integer
        cpu:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures CPU use.
        description:
          description: Free text for people.
          type: string
        disabled:
          description: Only jobs and tests run a disabled monitor.
          type: boolean
        disk:
          $ref: "#/components/schemas/MonitoringDisk"
          description: Measures the use of file systems.
        disk_io:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures disk I/O.
        dns:
          $ref: "#/components/schemas/MonitoringDNS"
          description: Resolves a name.
        event_log:
          $ref: "#/components/schemas/MonitoringEventLog"
          description: Reads a Windows event log.
        every:
          description: 1s to 24h. Default 1m; 1s for log files.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        exclude:
          description: No discovered items whose key matches.
          type: string
        failure:
          description: Priority of a failed check. Default critical.
          enum:
            - critical
            - warning
            - unknown
          type: string
        http:
          $ref: "#/components/schemas/MonitoringHTTP"
          description: Sends HTTP requests.
        include:
          description: Only discovered items whose key matches.
          type: string
        log:
          $ref: "#/components/schemas/MonitoringLog"
          description: Reads log files.
        memory:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures memory use.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        network:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures network interfaces.
        nfs:
          $ref: "#/components/schemas/MonitoringNFS"
          description: Reads the attributes of an exported directory.
        ntp:
          $ref: "#/components/schemas/MonitoringEndpoint"
          description: Asks a time server.
        "on":
          description: A node or scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        overrides:
          description: Exceptions for nodes and items. Later ones win.
          items:
            $ref: "#/components/schemas/MonitoringOverride"
          type:
            - array
            - "null"
        ping:
          $ref: "#/components/schemas/MonitoringPing"
          description: Sends ICMP echo requests.
        process:
          $ref: "#/components/schemas/MonitoringProcess"
          description: Counts processes.
        prometheus:
          $ref: "#/components/schemas/MonitoringPrometheus"
          description: Reads one metric from an exporter.
        promql:
          $ref: "#/components/schemas/MonitoringPromQL"
          description: Evaluates a query on the metric history.
        runbook:
          description: What to do, or a link to it. Messages show it.
          type: string
        samba:
          $ref: "#/components/schemas/MonitoringSamba"
          description: Connects to an SMB share.
        scrape:
          $ref: "#/components/schemas/MonitoringScrape"
          description: Stores all metrics of an exporter.
        snmp:
          $ref: "#/components/schemas/MonitoringSNMP"
          description: Reads SNMP variables.
        sql:
          $ref: "#/components/schemas/MonitoringSQL"
          description: Runs a query, whose numeric columns are the metrics.
        systemd:
          $ref: "#/components/schemas/MonitoringSystemd"
          description: Checks that a unit is active.
        tcp:
          $ref: "#/components/schemas/MonitoringTCP"
          description: Connects to a port.
        thresholds:
          additionalProperties:
            $ref: "#/components/schemas/MonitoringThreshold"
          description: By metric name.
          type: object
        timeout:
          description: At most 5m. Default 10s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        via:
          description: "The node, or one of the scope, whose agent runs the check; or _leader. Default for network checks: the via of the monitored node."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        windows_counter:
          $ref: "#/components/schemas/MonitoringWindowsCounter"
          description: Reads a Windows performance counter.
        windows_resource:
          $ref: "#/components/schemas/MonitoringWindowsResource"
          description: Measures a resource of a Windows host.
        windows_service:
          $ref: "#/components/schemas/MonitoringWindowsService"
          description: Checks a Windows service.
        wql:
          $ref: "#/components/schemas/MonitoringWQL"
          description: Runs a WMI query.
      required:
        - name
        - "on"
      type: object
    MonitoringNFS:
      additionalProperties: false
      properties:
        directory:
          description: The exported directory.
          type: string
        host:
          description: "Default: the node's address."
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        version:
          description: The NFS version.
          format: int64
          type: integer
      required:
        - directory
      type: object
    MonitoringNoOptions:
      additionalProperties: false
      type: object
    MonitoringOverride:
      additionalProperties: false
      properties:
        disabled:
          description: Turns the monitor off for these nodes or items.
          type: boolean
        key:
          description: "One item, such as a mount point. Default: all."
          type: string
        "on":
          description: "A node or scope. Default: all."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        thresholds:
          additionalProperties:
            $ref: "#/components/schemas/MonitoringThreshold"
          description: Replace those of the monitor, by metric.
          type: object
      type: object
    MonitoringPage:
      properties:
        next:
          type: string
        statuses:
          items:
            $ref: "#/components/schemas/MonitoringStatus"
          type:
            - array
            - "null"
      required:
        - statuses
      type: object
    MonitoringPing:
      additionalProperties: false
      properties:
        count:
          description: Default 3.
          format: int64
          type: integer
        host:
          description: "Default: the node's address."
          type: string
      type: object
    MonitoringProcess:
      additionalProperties: false
      properties:
        name:
          description: The exact program name.
          type: string
        pattern:
          description: Must match the command line.
          type: string
        user:
          description: Only the processes of this OS user.
          type: string
      type: object
    MonitoringPromQL:
      additionalProperties: false
      properties:
        all_nodes:
          description: The query sees the series of all nodes, not only those of the monitor's node.
          type: boolean
        annotations:
          additionalProperties:
            type: string
          description: Templates with $labels and $value, which form the alert's message.
          type: object
        default_labels:
          additionalProperties:
            type: string
          description: Labels for the alerts that lack them, such as alertname or Prometheus's external labels. They are not part of the key.
          type: object
        for:
          description: A series fails only after it has been in the result for this long.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        keep_firing_for:
          description: A series fails for this long after it has left the result.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        labels:
          additionalProperties:
            type: string
          description: Added to each series. In an alert they are templates, and severity sets the priority.
          type: object
        query:
          description: Without thresholds, each series of the result is a failure.
          type: string
        record:
          description: Store the result under this metric name instead of raising alerts.
          type: string
      required:
        - query
      type: object
    MonitoringPrometheus:
      additionalProperties: false
      properties:
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        client_cert:
          description: A PEM certificate, followed by any intermediate ones.
          type: string
        client_key:
          description: The unencrypted PEM key of client_cert.
          format: password
          type: string
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        labels:
          additionalProperties:
            type: string
          description: Only series with these label values.
          type: object
        metric:
          description: The metric. Each of its series is an item.
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        proxy:
          description: An http:// or socks5:// URL.
          type: string
        proxy_password:
          description: The password at the proxy.
          format: password
          type: string
        proxy_user:
          description: The account at the proxy.
          type: string
        token:
          description: A bearer token.
          format: password
          type: string
        url:
          description: The URL to send the request to.
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - url
        - metric
      type: object
    MonitoringRelabel:
      additionalProperties: false
      properties:
        action:
          description: As in Prometheus. Default replace.
          type: string
        modulus:
          description: The modulus of hashmod.
          format: int64
          minimum: 0
          type: integer
        regex:
          description: Must match the joined value. Default (.*).
          type: string
        replacement:
          description: The result, with the groups of regex. Default $1.
          type: string
        separator:
          description: Joins the values. Default ;.
          type: string
        source_labels:
          description: The labels whose values are joined.
          items:
            type: string
          type:
            - array
            - "null"
        target_label:
          description: The label that gets the result.
          type: string
      type: object
    MonitoringSNMP:
      additionalProperties: false
      properties:
        expect:
          description: Must match each value of a get or walk.
          type: string
        get:
          description: An OID, numeric or with a name from a MIB.
          type: string
        labels:
          description: The column that names the rows of a walk.
          type: string
        process:
          description: Counts the processes whose name and arguments match.
          type: string
        reserve_percent:
          description: "For table storage: the share of each disk that is reserved for root, where Net-SNMP does not report it."
          format: double
          type:
            - number
            - "null"
        table:
          description: system, cpu, memory, sensors, storage, interfaces or processes.
          type: string
        walk:
          description: The OID of a table column.
          type: string
      type: object
    MonitoringSNMPCredential:
      additionalProperties: false
      properties:
        community:
          description: The community, for SNMP versions 1 and 2c.
          format: password
          type: string
        port:
          description: Default 161.
          format: int32
          minimum: 0
          type: integer
        retries:
          description: How often a request without an answer is repeated.
          format: int64
          type: integer
        timeout:
          description: How long to wait for an answer.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        user:
          $ref: "#/components/schemas/MonitoringSNMPLogin"
          description: The user, for SNMP version 3.
        version:
          description: "1, 2c or 3. Default: 2c, or 3 with a user."
          type: string
      type: object
    MonitoringSNMPLogin:
      additionalProperties: false
      properties:
        auth:
          description: MD5, SHA, SHA-224, SHA-256, SHA-384 or SHA-512.
          type: string
        auth_pass:
          description: The authentication passphrase.
          format: password
          type: string
        name:
          description: The user's name.
          type: string
        priv:
          description: DES, AES, AES-192, AES-256, AES-192-C or AES-256-C.
          type: string
        priv_pass:
          description: The privacy passphrase.
          format: password
          type: string
      required:
        - name
      type: object
    MonitoringSQL:
      additionalProperties: false
      properties:
        args:
          description: Values of the query's placeholders.
          items:
            type: string
          type:
            - array
            - "null"
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        database:
          description: The database to connect to.
          type: string
        driver:
          description: postgres, mysql or sqlserver.
          type: string
        expect:
          description: Must match the last column.
          type: string
        first_value:
          description: Use only the first column of the first row, as the metric value.
          type: boolean
        host:
          description: "Default: the node's address."
          type: string
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        key:
          description: The column that names each row. Without it, the query must return one row.
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        query:
          description: "Default: SELECT 1 AS value."
          type: string
        tls:
          description: Connect with TLS.
          type: boolean
        user:
          description: The account to sign in as.
          type: string
      required:
        - driver
      type: object
    MonitoringSQLCredential:
      additionalProperties: false
      properties:
        driver:
          description: "Only for checks of this driver: postgres, mysql or sqlserver."
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - user
      type: object
    MonitoringSSHCredential:
      additionalProperties: false
      properties:
        passphrase:
          description: The passphrase of the private key.
          format: password
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        private_key:
          description: The private key, as PEM.
          format: password
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - user
      type: object
    MonitoringSamba:
      additionalProperties: false
      properties:
        host:
          description: "Default: the node's address."
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        share:
          description: The name of the share.
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - share
      type: object
    MonitoringScrape:
      additionalProperties: false
      properties:
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        client_cert:
          description: A PEM certificate, followed by any intermediate ones.
          type: string
        client_key:
          description: The unencrypted PEM key of client_cert.
          format: password
          type: string
        drop:
          description: No metrics whose name matches.
          type: string
        headers:
          additionalProperties:
            type: string
          description: Further HTTP headers, by name.
          type: object
        honor_labels:
          description: The exporter's labels win a collision.
          type: boolean
        ignore_timestamps:
          description: Use the time of the scrape even if the exporter gives one.
          type: boolean
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        instance:
          description: "The label instance. Default: the URL's host and port."
          type: string
        job:
          description: "The label job. Default: the monitor's name."
          type: string
        keep:
          description: Only metrics whose name matches.
          type: string
        labels:
          additionalProperties:
            type: string
          description: Added to every series. Values may contain node variables.
          type: object
        password:
          description: The account's password.
          format: password
          type: string
        proxy:
          description: An http:// or socks5:// URL.
          type: string
        proxy_password:
          description: The password at the proxy.
          format: password
          type: string
        proxy_user:
          description: The account at the proxy.
          type: string
        sample_limit:
          description: "A scrape with more samples fails. Default and maximum: 200000."
          format: int64
          type: integer
        targets:
          $ref: "#/components/schemas/MonitoringTargets"
          description: "Instead of url: the exporters that files or DNS records list."
        token:
          description: A bearer token.
          format: password
          type: string
        url:
          description: The URL to send the request to.
          type: string
        user:
          description: The account to sign in as.
          type: string
      type: object
    MonitoringStatus:
      properties:
        at:
          description: When the check was due. Absent until this leader has a result.
          format: date-time
          type: string
        items:
          items:
            $ref: "#/components/schemas/MonitoringVerdict"
          type:
            - array
            - "null"
        monitor:
          type: string
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        via:
          description: The relay that runs the check.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - monitor
        - node
        - items
      type: object
    MonitoringStep:
      additionalProperties: false
      properties:
        body:
          description: The body of the request.
          type: string
        contains:
          description: A string that the response must contain.
          type: string
        expect:
          description: Must match the body. Named groups are variables of later steps.
          type: string
        headers:
          additionalProperties:
            type: string
          description: Further HTTP headers, by name.
          type: object
        json:
          additionalProperties:
            type: string
          description: Paths of numbers in the body, such as queue.size, by metric name.
          type: object
        method:
          description: Default GET, or POST with a body.
          type: string
        reject:
          description: Must not match the body.
          type: string
        status:
          description: "Default: 200 to 399."
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        url:
          description: The URL to send the request to.
          type: string
      type: object
    MonitoringSystemd:
      additionalProperties: false
      properties:
        unit:
          description: The systemd unit.
          type: string
      required:
        - unit
      type: object
    MonitoringTCP:
      additionalProperties: false
      properties:
        banner:
          description: Must match the first 4 KiB that the server sends.
          type: string
        ca:
          description: PEM certificates to trust instead of the system's.
          type: string
        host:
          description: "Default: the node's address."
          type: string
        insecure:
          description: Accept any certificate, and old protocol versions and ciphers.
          type: boolean
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        send:
          description: A string to send after connecting.
          type: string
        ssh:
          description: The server must greet as SSH does. On port 22, it must have the host key that the node had.
          type: boolean
        starttls:
          description: "Upgrade to TLS as this protocol does: smtp, lmtp, imap, pop3, ftp, nntp, sieve, ldap or postgres."
          type: string
        tls:
          description: Connect with TLS.
          type: boolean
      type: object
    MonitoringTargets:
      additionalProperties: false
      properties:
        dns:
          description: Finds the exporters in DNS.
          items:
            $ref: "#/components/schemas/MonitoringDNSTarget"
          type:
            - array
            - "null"
        files:
          description: Files in the format of Prometheus's file_sd, on both managers. The name may contain *.
          items:
            type: string
          type:
            - array
            - "null"
        path:
          description: With any query parameters. Default /metrics.
          type: string
        relabel:
          description: Prometheus's relabel_configs.
          items:
            $ref: "#/components/schemas/MonitoringRelabel"
          type:
            - array
            - "null"
        scheme:
          description: Default http.
          enum:
            - http
            - https
          type: string
      type: object
    MonitoringThreshold:
      additionalProperties: false
      properties:
        below:
          description: Values below the limits are the problem.
          type: boolean
        critical:
          description: The limit of a critical problem.
          format: double
          type: number
        inclusive:
          description: A value equal to warning or critical is a problem too. It does not apply to low.
          type: boolean
        low:
          $ref: "#/components/schemas/MonitoringLowLimits"
          description: Values below these limits are a problem as well.
        recover:
          description: An alert stays open until the value is back within this limit.
          format: double
          type: number
        warning:
          description: The limit of a warning.
          format: double
          type: number
      type: object
    MonitoringValue:
      properties:
        metric:
          type: string
        unit:
          description: As a plugin gave it. Built-in metrics have theirs in their names.
          type: string
        value:
          format: double
          type: number
      required:
        - metric
        - value
      type: object
    MonitoringVerdict:
      properties:
        fact:
          $ref: "#/components/schemas/Fact"
          description: What the message says, if it reports a threshold or quotes a plugin.
        key:
          type: string
        message:
          type: string
        no_data:
          type: boolean
        priority:
          enum:
            - critical
            - warning
            - unknown
            - ok
            - not monitored
          type: string
        values:
          items:
            $ref: "#/components/schemas/MonitoringValue"
          type:
            - array
            - "null"
      required:
        - key
        - priority
      type: object
    MonitoringWQL:
      additionalProperties: false
      properties:
        expect:
          additionalProperties:
            type: string
          description: Patterns that properties must match.
          type: object
        key:
          description: The property that names each instance. Without it, the query must return one.
          type: string
        namespace:
          description: Default root/cimv2.
          type: string
        query:
          description: Node variables are escaped for use in a quoted string.
          type: string
      required:
        - query
      type: object
    MonitoringWinRMCredential:
      additionalProperties: false
      properties:
        auth:
          description: ntlm (default), kerberos or basic.
          type: string
        ca:
          description: Certificates to trust instead of the system's, as PEM.
          type: string
        kdc:
          description: A domain controller for Kerberos. By default DNS names one.
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        tls:
          description: Connect with TLS.
          type: boolean
        user:
          description: The account to sign in as.
          type: string
      required:
        - user
      type: object
    MonitoringWindowsCounter:
      additionalProperties: false
      properties:
        path:
          description: The English path. With the instance (*), each instance is an item.
          type: string
      required:
        - path
      type: object
    MonitoringWindowsResource:
      additionalProperties: false
      properties:
        type:
          description: cpu, memory or disk.
          type: string
      required:
        - type
      type: object
    MonitoringWindowsService:
      additionalProperties: false
      properties:
        name:
          description: "The service name, not its display name. Default: all automatic services."
          type: string
      type: object
    NewAgentToken:
      additionalProperties: false
      properties:
        agents:
          description: Number of agents that may enrol with it; the default is 1.
          format: int64
          maximum: 100000
          minimum: 0
          type: integer
        facilities:
          description: Restricts the agents to these nodes. If empty, they may serve the nodes whose names and addresses match their hosts.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          maxItems: 100
          type:
            - array
            - "null"
        valid:
          description: "Validity period of the token: 1m to 43800h; the default is 1h."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      type: object
    NewJoinToken:
      additionalProperties: false
      properties:
        member:
          description: Which member joins.
          enum:
            - a
            - b
            - w
          type: string
        valid:
          description: "Validity period of the token: 1m to 168h; the default is 1h."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - member
      type: object
    NewMaintenance:
      additionalProperties: false
      properties:
        force:
          description: Proceed even if the service would stop without that manager.
          type: boolean
        reason:
          maxLength: 200
          pattern: ^\P{C}*$
          x-pattern-description: one line
          type: string
        until:
          description: When it ends automatically; within 30 days.
          format: date-time
          type: string
      required:
        - until
      type: object
    NewRuns:
      additionalProperties: false
      properties:
        append_file:
          description: Append to the file instead of replacing it.
          type: boolean
        command:
          description: A line for the shell. With a script, it is the program that gets the script's file as its last argument.
          maxLength: 32768
          type: string
        directory:
          description: Working directory.
          maxLength: 4096
          type: string
        env:
          additionalProperties:
            type: string
          description: Additional environment variables.
          type: object
        grace:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        keep_output:
          description: Number of bytes kept from the end of each output stream; the default is 65536.
          format: int64
          maximum: 65536
          minimum: 0
          type: integer
        login:
          description: Run in that user's login shell.
          type: boolean
        nodes:
          description: "Where: nodes and scopes."
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          maxItems: 10000
          minItems: 1
          type:
            - array
            - "null"
        output_file:
          description: A file on the node that receives all output.
          maxLength: 4096
          type: string
        package:
          description: "Instead of a command: NAME@SHA256 of a served agent package, which the nodes receive in the directory."
          pattern: ^futago[A-Za-z0-9._+-]{1,150}@[0-9a-f]{64}$
          type: string
        script:
          description: A script to copy to the nodes.
          maxLength: 262144
          type: string
        start_within:
          description: "Nodes whose agents have not fetched the command by then are skipped: 1s to 168h; the default is 5m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        stop_command:
          description: Command that stops the run. Without one its process group gets SIGTERM, and SIGKILL after grace.
          maxLength: 32768
          type: string
        user:
          description: User to run as; the default is the agent's user.
          maxLength: 64
          type: string
      required:
        - nodes
      type: object
    NewSession:
      additionalProperties: false
      properties:
        job:
          description: A job or net of the unit, ignoring its wait conditions; the default is the whole unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        unit:
          description: The unit to run.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        variables:
          additionalProperties:
            type: string
          description: Values of the unit's input variables and of trigger.NAME, by name.
          type: object
      required:
        - unit
      type: object
    NewToken:
      additionalProperties: false
      properties:
        expires_in:
          description: Validity period; by default the token never expires.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        name:
          description: Name that describes the token's purpose.
          maxLength: 64
          minLength: 1
          pattern: ^[^\x00-\x1f\x7f]+$
          x-pattern-description: printable
          type: string
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - name
        - role
      type: object
    NewUser:
      additionalProperties: false
      properties:
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          maxLength: 64
          minLength: 1
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first
          type: string
        password:
          description: The account's password.
          format: password
          maxLength: 1024
          minLength: 12
          type: string
          writeOnly: true
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - name
        - role
        - password
      type: object
    Node:
      properties:
        addresses:
          items:
            format: ip
            type: string
          type:
            - array
            - "null"
        awake_port:
          format: int32
          minimum: 0
          type: integer
        credentials:
          items:
            type: string
          type:
            - array
            - "null"
        description:
          type: string
        host_names:
          items:
            type: string
          type:
            - array
            - "null"
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        inventory:
          $ref: "#/components/schemas/Inventory"
        job_priority:
          format: int64
          type: integer
        job_slots:
          format: int64
          type: integer
        name:
          type: string
        notes:
          type: string
        platform:
          description: Kind of system.
          enum:
            - linux
            - windows
            - network
            - other
          type: string
        snmp:
          $ref: "#/components/schemas/SNMPAccess"
        ssh:
          $ref: "#/components/schemas/SSHAccess"
        unmanaged:
          type: boolean
        variables:
          additionalProperties:
            type: string
          type: object
        via:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        winrm:
          $ref: "#/components/schemas/WinRMAccess"
      required:
        - id
        - platform
      type: object
    NodeView:
      additionalProperties: false
      properties:
        addresses:
          description: Its IP addresses.
          items:
            format: ip
            type: string
          type:
            - array
            - "null"
        awake_port:
          description: The UDP port at which its agent is woken.
          format: int32
          minimum: 0
          type: integer
        credentials:
          description: Names of shared credentials. They precede those of the enclosing scopes.
          items:
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        host_names:
          description: "The host's own name, then others. Default: the ID."
          items:
            type: string
          type:
            - array
            - "null"
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        inventory:
          $ref: "#/components/schemas/Inventory"
          description: What the device last reported. A change without it keeps the stored one.
        job_priority:
          description: Orders the nodes of a job that runs on one after another, highest first.
          format: int64
          type: integer
        job_slots:
          description: How many jobs may run there at once; 0 is unlimited.
          format: int64
          type: integer
        name:
          description: A title for people.
          type: string
        notes:
          description: Free text for people.
          type: string
        platform:
          description: Kind of system.
          enum:
            - linux
            - windows
            - network
            - other
          type: string
        scopes:
          description: Scopes that list the node; their parents contain it too. If omitted from a change, they stay unchanged.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type: array
        snmp:
          $ref: "#/components/schemas/SNMPAccess"
          description: Its own SNMP settings.
        ssh:
          $ref: "#/components/schemas/SSHAccess"
          description: Its own SSH settings.
        unmanaged:
          description: No job runs there, and nothing is monitored.
          type: boolean
        variables:
          additionalProperties:
            type: string
          description: Values for jobs and monitors, by name.
          type: object
        via:
          description: The node or scope whose agent runs the network checks.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        winrm:
          $ref: "#/components/schemas/WinRMAccess"
          description: Its own WinRM settings.
      required:
        - id
        - platform
      type: object
    NotifyAlertmanager:
      additionalProperties: false
      properties:
        headers:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further HTTP headers, by name.
          type: object
        url:
          description: The URL to send the request to.
          format: password
          type: string
      required:
        - url
      type: object
    NotifyChannel:
      additionalProperties: false
      properties:
        acknowledge:
          description: Messages have a link with which any reader can acknowledge the alert, without a sign-in.
          type: boolean
        alertmanager:
          $ref: "#/components/schemas/NotifyAlertmanager"
          description: Posts to Prometheus Alertmanager.
        ca:
          description: PEM certificates to trust besides the system's.
          type: string
        command:
          $ref: "#/components/schemas/NotifyCommand"
          description: Runs a shell command on the leader.
        console_url:
          description: "The start of links. Default: the floating address, or the manager's own."
          type: string
        description:
          description: Free text for people.
          type: string
        heartbeat:
          $ref: "#/components/schemas/NotifyHeartbeat"
          description: Calls a URL at intervals, so that an outside service notices an outage.
        job:
          $ref: "#/components/schemas/NotifyJob"
          description: Starts a job session for each alert.
        language:
          description: Of the default subject and text. Default en.
          enum:
            - en
            - ja
          type: string
        mail:
          $ref: "#/components/schemas/NotifyMail"
          description: Sends by SMTP.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        subject:
          description: Go template of the subject line.
          type: string
        syslog:
          $ref: "#/components/schemas/NotifySyslog"
          description: Sends a syslog message.
        text:
          description: Go template of the text.
          type: string
        time_zone:
          description: "Of the times in the text, such as Asia/Tokyo. Default: the manager's."
          type: string
        timeout:
          description: Of one attempt. Default 30s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        webhook:
          $ref: "#/components/schemas/NotifyWebhook"
          description: Posts JSON.
      required:
        - name
      type: object
    NotifyCommand:
      additionalProperties: false
      properties:
        env:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Environment variables, by name.
          type: object
        run:
          description: The shell command. The message is on its standard input.
          type: string
      required:
        - run
      type: object
    NotifyHeartbeat:
      additionalProperties: false
      properties:
        every:
          description: Default 1m.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        headers:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further HTTP headers, by name.
          type: object
        url:
          description: The URL to send the request to.
          format: password
          type: string
      required:
        - url
      type: object
    NotifyJob:
      additionalProperties: false
      properties:
        job:
          description: Start only this part of the unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        on_recovery:
          description: Also start it when an alert resolves.
          type: boolean
        trigger_values:
          additionalProperties:
            type: string
          description: Go templates that add or replace trigger variables, by name.
          type: object
        unit:
          description: The job unit to start.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
      required:
        - unit
      type: object
    NotifyMail:
      additionalProperties: false
      properties:
        cc:
          description: The recipients of copies.
          items:
            type: string
          type:
            - array
            - "null"
        from:
          description: The sender's address.
          type: string
        helo:
          description: "The name in the SMTP greeting. Default: the host's name, completed with the sender's domain."
          type: string
        oauth2:
          $ref: "#/components/schemas/NotifyOAuth2"
          description: Signs in with an access token instead of a password.
        password:
          description: The account's password.
          format: password
          type: string
        security:
          description: "Default: tls on port 465, none on loopback, otherwise starttls."
          enum:
            - starttls
            - tls
            - none
          type: string
        servers:
          description: host:port. The next one is tried when one fails.
          items:
            type: string
          type:
            - array
            - "null"
        to:
          description: The recipients.
          items:
            type: string
          type:
            - array
            - "null"
        user:
          description: The account to sign in as.
          type: string
      required:
        - servers
        - from
        - to
      type: object
    NotifyOAuth2:
      additionalProperties: false
      properties:
        client_id:
          description: The client's ID at the provider.
          type: string
        client_secret:
          description: The client's secret.
          format: password
          type: string
        refresh_token:
          description: Replaces the client credentials grant.
          format: password
          type: string
        scopes:
          description: The OAuth scopes to ask for.
          items:
            type: string
          type:
            - array
            - "null"
        token_url:
          description: The provider's token endpoint.
          type: string
      required:
        - token_url
        - client_id
      type: object
    NotifySyslog:
      additionalProperties: false
      properties:
        address:
          description: host:port
          type: string
        facility:
          description: 1 to 23. Default 16 (local0).
          format: int64
          type: integer
        framing:
          description: Over tcp and tls. Default octet-counting.
          enum:
            - octet-counting
            - newline
          type: string
        protocol:
          description: Default udp.
          enum:
            - udp
            - tcp
            - tls
          type: string
      required:
        - address
      type: object
    NotifyWebhook:
      additionalProperties: false
      properties:
        body:
          description: A JSON document whose strings are Go templates.
          type: string
        headers:
          additionalProperties:
            description: Shown as ********; if sent back masked, it stays unchanged.
            format: password
            type: string
          description: Further HTTP headers, by name.
          type: object
        preset:
          description: The format of a known service.
          enum:
            - slack
            - teams
            - pagerduty
            - alertmanager
          type: string
        routing_key:
          description: PagerDuty's integration key.
          format: password
          type: string
        url:
          description: The URL to send the request to.
          format: password
          type: string
      required:
        - url
      type: object
    Operation:
      additionalProperties: false
      properties:
        comment:
          maxLength: 1000
          type: string
        fresh:
          description: "For start: begin a new nested session instead of resuming the one that failed."
          type: boolean
        job:
          description: The default is the session itself.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        nodes:
          description: "For start: rerun only on these of its nodes."
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        value:
          description: End value, for end and stop; the default for stop is -1.
          format: int64
          type: integer
        verb:
          description: Operation on a job.
          enum:
            - start
            - hold
            - release
            - skip
            - stop
            - end
            - approve
            - deny
            - resume
          type: string
      required:
        - verb
      type: object
    OrderedRuns:
      properties:
        batch:
          description: Name of the batch. The run on a node is called BATCH:NODE.
          type: string
        runs:
          description: Number of nodes.
          format: int64
          type: integer
        unmanaged:
          description: Requested nodes that were skipped because they are not managed.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
      required:
        - batch
        - runs
      type: object
    Outcome:
      properties:
        action:
          type: string
        address:
          $ref: "#/components/schemas/Pause"
        fault:
          $ref: "#/components/schemas/Fault"
        groups:
          items:
            $ref: "#/components/schemas/GroupFate"
          type:
            - array
            - "null"
        leader:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        lost:
          description: Data that would be permanently lost.
          enum:
            - nothing
            - acknowledged-alone
            - everything
          type: string
        redundancy:
          description: What the cluster can still survive, the best first.
          enum:
            - FULL
            - SURVIVES-ONE
            - NO-SPARE
            - STOPPED-SAFE
          type: string
        service:
          description: "Effect on the service: it continues, it pauses until a process has restarted, or it stops until a failed part is restored."
          enum:
            - goes-on
            - pauses
            - stops
          type: string
        then:
          items:
            $ref: "#/components/schemas/Outcome"
          type:
            - array
            - "null"
        writes:
          $ref: "#/components/schemas/Pause"
      required:
        - fault
        - service
        - lost
        - redundancy
        - action
      type: object
    Output:
      properties:
        size:
          format: int64
          minimum: 0
          type: integer
        tail:
          contentEncoding: base64
          type: string
      required:
        - size
      type: object
    Part:
      properties:
        clock_offset:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        problem:
          type: string
        records:
          items:
            $ref: "#/components/schemas/Record"
          type:
            - array
            - "null"
      required:
        - member
        - clock_offset
        - records
      type: object
    PasswordChange:
      additionalProperties: false
      properties:
        current:
          format: password
          maxLength: 1024
          type: string
          writeOnly: true
        password:
          format: password
          maxLength: 1024
          minLength: 12
          type: string
          writeOnly: true
      required:
        - current
        - password
      type: object
    PathStatus:
      properties:
        address:
          type: string
        problem:
          type: string
        round_trip:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        since:
          format: date-time
          type: string
        up:
          type: boolean
      required:
        - address
        - up
        - round_trip
      type: object
    Pause:
      properties:
        about:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        most:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - about
      type: object
    PlannedStart:
      properties:
        at:
          format: date-time
          type: string
        change:
          type: string
        change_fact:
          $ref: "#/components/schemas/Fact"
        due:
          format: date-time
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        moved_to:
          format: date-time
          type: string
        problem:
          type: string
        trigger:
          type: string
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
      required:
        - at
        - trigger
        - unit
      type: object
    Problem:
      properties:
        action:
          description: What to do next.
          type: string
        code:
          description: What is wrong, for programs.
          enum:
            - invalid
            - not-found
            - conflict
            - unauthorized
            - forbidden
            - not-leader
            - unavailable
            - unknown
            - storage-full
            - corrupt
            - incompatible
            - internal
          type: string
        detail:
          description: What is wrong, as a sentence.
          type: string
        errors:
          description: Each wrong field (code invalid).
          items:
            $ref: "#/components/schemas/FieldError"
          type:
            - array
            - "null"
        fact:
          $ref: "#/components/schemas/Fact"
          description: What detail and action say, for programs. Most errors have only a code.
        leader:
          description: The manager that accepts changes (code not-leader).
          enum:
            - a
            - b
            - w
          type: string
        leader_address:
          description: Its API, host:port.
          type: string
        status:
          description: The HTTP status.
          examples:
            - 421
          format: int64
          type: integer
        title:
          description: The status in words.
          examples:
            - Misdirected Request
          type: string
      required:
        - title
        - status
        - code
      type: object
    ProcessStatus:
      properties:
        last_cause:
          description: Cause of the leadership change.
          enum:
            - planned
            - health
            - died
            - hung
            - silent
            - started
            - stepped
            - restarted
          type: string
        last_drill:
          type: boolean
        last_exit:
          type: string
        last_led_at:
          format: date-time
          type: string
        pid:
          format: int64
          type: integer
        restarts:
          format: int64
          minimum: 0
          type: integer
        started_at:
          format: date-time
          type: string
        state:
          type: string
      required:
        - restarts
      type: object
    Promise:
      properties:
        host:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        planned:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        process:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - planned
        - process
        - host
      type: object
    PutUnit:
      properties:
        doubts:
          description: "Warnings: what would prevent its jobs from running now, such as nodes that do not exist or have no agent."
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - doubts
      type: object
    QueuePlaces:
      additionalProperties: false
      properties:
        name:
          description: The name in the path.
          type: string
        places:
          description: "Number of slots: concurrent jobs across all sessions; 0 is unlimited."
          format: int64
          maximum: 1000000
          minimum: 0
          type: integer
      required:
        - places
      type: object
    QueueStatus:
      properties:
        depth:
          format: int64
          minimum: 0
          type: integer
        dropped:
          format: int64
          minimum: 0
          type: integer
        limit:
          format: int64
          minimum: 0
          type: integer
        name:
          type: string
      required:
        - name
        - depth
        - limit
        - dropped
      type: object
    RealServer:
      additionalProperties: false
      properties:
        address:
          description: Of the same family as the service's.
          format: ip
          type: string
        port:
          description: "Default: the service's. It can differ only with NAT."
          format: int64
          type: integer
        weight:
          description: Its share of new connections. Default 1.
          format: int64
          type: integer
      required:
        - address
      type: object
    RealServerCheck:
      additionalProperties: false
      properties:
        command:
          description: The command of a command check.
          type: string
        contains:
          description: A string that the response must contain.
          type: string
        host:
          description: The Host header of an HTTP request, or the name in a DNS query.
          type: string
        interval:
          description: The time between two checks.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        path:
          description: The path of an HTTP request.
          type: string
        port:
          description: "Default: the real server's."
          format: int64
          type: integer
        process:
          description: A program whose exit, as the server's agent reports it, triggers a check.
          type: string
        quiesce:
          description: Give an unhealthy server the weight 0 instead of removing it.
          type: boolean
        retries:
          description: Consecutive checks that may fail before the server does.
          format: int64
          type: integer
        status:
          description: The accepted HTTP statuses.
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        timeout:
          description: How long to wait for an answer.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        type:
          description: The kind of check.
          enum:
            - tcp
            - http
            - https
            - dns
            - ping
            - command
          type: string
      required:
        - type
      type: object
    Receipt:
      properties:
        count:
          format: int64
          minimum: 0
          type: integer
        first:
          format: date-time
          type: string
        last:
          format: date-time
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
      required:
        - member
        - count
        - first
        - last
      type: object
    ReceiverStatus:
      properties:
        address:
          type: string
        bytes:
          format: int64
          minimum: 0
          type: integer
        dropped:
          format: int64
          minimum: 0
          type: integer
        name:
          type: string
        open:
          format: int64
          type: integer
        received:
          format: int64
          minimum: 0
          type: integer
        refused:
          format: int64
          minimum: 0
          type: integer
        truncated:
          format: int64
          minimum: 0
          type: integer
        unparsed:
          format: int64
          minimum: 0
          type: integer
      required:
        - name
        - address
        - received
        - bytes
        - dropped
        - truncated
        - refused
        - unparsed
        - open
      type: object
    Record:
      properties:
        at:
          format: date-time
          type: string
        attributes:
          additionalProperties: {}
          type: object
        level:
          type: string
        message:
          type: string
        process:
          type: string
      required:
        - at
        - process
        - level
        - message
      type: object
    RegisterRequest:
      additionalProperties: false
      properties:
        password:
          description: Password of the share's user.
          maxLength: 256
          type: string
        register:
          description: The invitation that futago witness invite printed, or smb://user@host/share/directory; fence:, for two hosts with fence devices; or isolation:, which is not safe when the network between the managers is cut. If omitted, the current register's record is recreated, for one that was lost or rolled back.
          maxLength: 8192
          type: string
      type: object
    Registration:
      additionalProperties: false
      properties:
        revision:
          description: Rises with each change. In a request, the revision that the change was made from.
          format: int64
          minimum: 0
          type: integer
        rules:
          description: The first rule that fits a host applies.
          items:
            $ref: "#/components/schemas/RegistrationRule"
          type:
            - array
            - "null"
      required:
        - revision
        - rules
      type: object
    RegistrationRule:
      additionalProperties: false
      properties:
        host_name:
          description: "A pattern such as web*. Default: all."
          type: string
        id:
          description: The node's ID, with {host}, {n} or {nnn}. Default {host}.
          type: string
        platform:
          description: Kind of system.
          enum:
            - linux
            - windows
            - network
            - other
          type: string
        scopes:
          description: The scopes that the node joins.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        subnet:
          description: The host must have an address in it.
          type: string
      required:
        - subnet
      type: object
    Replay:
      properties:
        at:
          format: date-time
          type: string
        began_at:
          format: date-time
          type: string
        by:
          type: string
        ended:
          type: boolean
        first:
          format: date-time
          type: string
        history:
          type: string
        known:
          format: int64
          minimum: 0
          type: integer
        last:
          format: date-time
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        new:
          format: int64
          minimum: 0
          type: integer
        through:
          format: int64
          minimum: 0
          type: integer
      required:
        - history
        - member
        - through
        - new
        - known
        - ended
      type: object
    ReplayBatch:
      additionalProperties: false
      properties:
        after:
          format: int64
          minimum: 0
          type: integer
        events:
          items:
            $ref: "#/components/schemas/ReplayedEvent"
          type:
            - array
            - "null"
        history:
          type: string
        member:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        summary:
          type: string
        through:
          format: int64
          minimum: 0
          type: integer
      required:
        - history
        - member
        - after
        - through
      type: object
    ReplayedEvent:
      additionalProperties: false
      properties:
        at:
          format: date-time
          type: string
        copies:
          items:
            $ref: "#/components/schemas/Copies"
          type:
            - array
            - "null"
        into:
          format: int64
          minimum: 0
          type: integer
        key:
          description: Identity of the trap, 128 bits in hexadecimal.
          pattern: ^[0-9a-f]{32}$
          type: string
        kind:
          description: Kind of trap.
          enum:
            - syslog
            - snmptrap
            - customtrap
            - internal
          type: string
        once:
          type: boolean
        severity:
          description: Severity of RFC 5424, the most severe first.
          enum:
            - emerg
            - alert
            - crit
            - err
            - warning
            - notice
            - info
            - debug
          type: string
        source:
          format: ip
          type: string
        trap:
          contentEncoding: base64
          type: string
      required:
        - key
      type: object
    Report:
      properties:
        now:
          format: date-time
          type: string
        parts:
          items:
            $ref: "#/components/schemas/Part"
          type:
            - array
            - "null"
        reported_by:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        since:
          format: date-time
          type: string
      required:
        - since
        - now
        - parts
      type: object
    ReportAvailability:
      properties:
        by:
          type: string
        estimated:
          description: Some samples have expired. Hourly summaries say how many checks failed, but not when within the hour.
          type: boolean
        from:
          format: date-time
          type: string
        left_out:
          $ref: "#/components/schemas/ReportLeftOut"
          description: Today's nodes and checks that had no result yet at the end of the period.
        outages:
          description: The 100 longest.
          items:
            $ref: "#/components/schemas/ReportOutage"
          type:
            - array
            - "null"
        rows:
          description: The longest downtime first.
          items:
            $ref: "#/components/schemas/ReportRow"
          type:
            - array
            - "null"
        to:
          description: Exclusive, and never in the future.
          format: date-time
          type: string
        total:
          $ref: "#/components/schemas/ReportRow"
          description: The mean of all nodes.
      required:
        - by
        - total
        - rows
        - outages
        - from
        - to
      type: object
    ReportJobs:
      properties:
        from:
          format: date-time
          type: string
        rows:
          description: The most failures first.
          items:
            $ref: "#/components/schemas/ReportUnitRow"
          type:
            - array
            - "null"
        to:
          description: Exclusive, and never in the future.
          format: date-time
          type: string
      required:
        - rows
        - from
        - to
      type: object
    ReportLeftOut:
      properties:
        checks:
          format: int64
          type: integer
        nodes:
          format: int64
          type: integer
      required:
        - nodes
        - checks
      type: object
    ReportOutage:
      properties:
        down_seconds:
          description: Without maintenance.
          format: double
          type: number
        from:
          format: date-time
          type: string
        monitors:
          items:
            type: string
          type:
            - array
            - "null"
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        to:
          description: Exclusive, and never in the future.
          format: date-time
          type: string
      required:
        - node
        - monitors
        - down_seconds
        - from
        - to
      type: object
    ReportRow:
      properties:
        available_percent:
          description: Up, of the monitored time without maintenance. Time without data counts against it. Absent if nothing was measured.
          format: double
          type: number
        down_seconds:
          format: double
          type: number
        maintenance_seconds:
          format: double
          type: number
        monitor:
          type: string
        no_data_seconds:
          format: double
          type: number
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        nodes:
          format: int64
          type: integer
        not_monitored_seconds:
          description: Before the first result, and after removal. It does not count.
          format: double
          type: number
        outages:
          description: The sum over its nodes.
          format: int64
          type: integer
        scope:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        timeline:
          description: Equal parts of the period. A dip was down for less than 1% of its measured time; partial lacks data for more than 1%; absent was not monitored.
          items:
            enum:
              - up
              - dip
              - down
              - maintenance
              - partial
              - none
              - absent
            type: string
          type:
            - array
            - "null"
        unmeasured_nodes:
          description: Those that have no data for the whole period.
          format: int64
          type: integer
        up_seconds:
          format: double
          type: number
        when_measured_percent:
          description: Up, of the time that was up or down. Absent if nothing was measured.
          format: double
          type: number
      required:
        - nodes
        - unmeasured_nodes
        - up_seconds
        - down_seconds
        - maintenance_seconds
        - no_data_seconds
        - not_monitored_seconds
        - outages
        - timeline
      type: object
    ReportUnitRow:
      properties:
        failed:
          description: Includes stopped sessions.
          format: int64
          type: integer
        longest_seconds:
          description: Of the sessions that succeeded.
          format: double
          type: number
        median_seconds:
          description: Of the sessions that succeeded.
          format: double
          type: number
        not_run:
          format: int64
          type: integer
        open:
          format: int64
          type: integer
        sessions:
          format: int64
          type: integer
        succeeded:
          format: int64
          type: integer
        success_percent:
          description: Of the sessions that ran and ended.
          format: double
          type: number
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        warned:
          format: int64
          type: integer
      required:
        - unit
        - sessions
        - succeeded
        - warned
        - failed
        - not_run
        - open
      type: object
    Repository:
      properties:
        changed_at:
          format: date-time
          type: string
        nodes:
          items:
            $ref: "#/components/schemas/Node"
          type:
            - array
            - "null"
        revision:
          format: int64
          minimum: 0
          type: integer
        scopes:
          items:
            $ref: "#/components/schemas/Scope"
          type:
            - array
            - "null"
      required:
        - revision
        - nodes
        - scopes
      type: object
    ResourceLink:
      properties:
        field:
          type: string
        kind:
          description: The kind of the object that has the reference.
          type: string
        object:
          description: Its name.
          type: string
        pattern:
          description: The name has wildcards.
          type: boolean
        problem:
          description: Why a target that exists is unsuitable.
          type: string
        to:
          $ref: "#/components/schemas/ResourceTarget"
      required:
        - kind
        - object
        - field
        - to
      type: object
    ResourceObject:
      properties:
        effect:
          enum:
            - added
            - changed
            - unchanged
          type: string
        name:
          type: string
        object: {}
        revision:
          type: string
      required:
        - name
        - revision
        - object
      type: object
    ResourceOnHost:
      properties:
        name:
          type: string
        phase:
          description: "State of a group or resource: broken means that its host takes no further automatic action. A group can also be moving to another host, waiting for a host that can run it, and unheard, when its host is silent."
          enum:
            - stopped
            - starting
            - running
            - stopping
            - broken
            - moving
            - waiting
            - unheard
          type: string
        problem:
          type: string
        since:
          format: date-time
          type: string
      required:
        - name
        - phase
        - since
      type: object
    ResourceTarget:
      properties:
        class:
          type: string
        name:
          type: string
      required:
        - class
        - name
      type: object
    RetentionAgeRule:
      additionalProperties: false
      properties:
        days:
          description: 0 means no age limit.
          format: int64
          type: integer
        kinds:
          description: Only events of these kinds.
          items:
            description: Kind of trap.
            enum:
              - syslog
              - snmptrap
              - customtrap
              - internal
            type: string
          type:
            - array
            - "null"
        severities:
          description: Only events of these severities.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - days
      type: object
    RetentionAlertLimits:
      additionalProperties: false
      properties:
        days:
          description: Default 400.
          format: int64
          type: integer
        max_count:
          description: Default 100000.
          format: int64
          type: integer
      type: object
    RetentionBackupSchedule:
      additionalProperties: false
      properties:
        at:
          description: The time of day, HH:MM, if every is whole days.
          type: string
        directory:
          description: Must exist on both managers' hosts. The leader writes to its own.
          type: string
        disabled:
          description: Keeps the definition, but does not use it.
          type: boolean
        every:
          description: 1m to 744h. Default 24h.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        keep:
          description: The number of files that stay in the directory. Default 7.
          format: int64
          type: integer
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        passphrase:
          description: Encrypts the cluster's keys in each file. Keep a copy elsewhere.
          format: password
          type: string
        time_zone:
          description: Of at. Default UTC.
          type: string
      required:
        - name
        - directory
        - passphrase
      type: object
    RetentionEventLimits:
      additionalProperties: false
      properties:
        days:
          description: 0 means no age limit.
          format: int64
          type: integer
        max_mib:
          description: Above this size the oldest events are deleted, whatever their age. 0 means no limit.
          format: int64
          type: integer
        rules:
          description: The first rule that matches an event overrides days.
          items:
            $ref: "#/components/schemas/RetentionAgeRule"
          type:
            - array
            - "null"
      type: object
    RetentionHistoryPolicy:
      additionalProperties: false
      properties:
        alerts:
          $ref: "#/components/schemas/RetentionAlertLimits"
          description: The limits of closed alerts.
        archive:
          description: Directory on the managers that receives events, alerts and messages before they are deleted.
          type: string
        events:
          $ref: "#/components/schemas/RetentionEventLimits"
          description: The limits of events.
        metrics:
          $ref: "#/components/schemas/RetentionMetricLimits"
          description: The limits of samples.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        runs:
          $ref: "#/components/schemas/RetentionRunLimits"
          description: The limits of runs and job sessions.
      required:
        - name
      type: object
    RetentionMetricLimits:
      additionalProperties: false
      properties:
        days:
          description: Of samples. Default 35.
          format: int64
          type: integer
        max_mib:
          description: "Above this size the oldest samples are deleted. Default: a tenth of the space that was free at the first sample."
          format: int64
          type: integer
        max_series:
          description: Series with samples today or yesterday. Default 1500000.
          format: int64
          type: integer
        summary_days:
          description: Of hourly summaries. Default 400.
          format: int64
          type: integer
      type: object
    RetentionPurgeRequest:
      additionalProperties: false
      properties:
        before:
          description: Delete the events that arrived before this time.
          format: date-time
          type: string
        dry_run:
          description: Only count them.
          type: boolean
        from:
          description: The value of next in the previous reply.
          format: int64
          minimum: 0
          type: integer
        kinds:
          items:
            description: Kind of trap.
            enum:
              - syslog
              - snmptrap
              - customtrap
              - internal
            type: string
          type:
            - array
            - "null"
        no_archive:
          description: Do not write them to the policy's archive.
          type: boolean
        severities:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - before
      type: object
    RetentionPurgeResult:
      properties:
        events:
          format: int64
          minimum: 0
          type: integer
        next:
          description: If present, repeat the request with this value as from.
          format: int64
          minimum: 0
          type: integer
      required:
        - events
      type: object
    RetentionRunLimits:
      additionalProperties: false
      properties:
        days:
          description: "Of runs, with their output. Default: runs.keep of the leader's host."
          format: int64
          type: integer
        max_mib:
          description: 0 means no limit.
          format: int64
          type: integer
        session_days:
          description: "Of job sessions, with each job's times and results. Default: as long as runs."
          format: int64
          type: integer
      type: object
    Run:
      properties:
        agent:
          type: string
        batch:
          $ref: "#/components/schemas/RunBatch"
        ended_at:
          format: date-time
          type: string
        evidence:
          $ref: "#/components/schemas/RunResult"
        facility:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        granted_at:
          format: date-time
          type: string
        id:
          format: int64
          minimum: 0
          type: integer
        instance:
          type: string
        name:
          type: string
        request:
          type: string
        result:
          $ref: "#/components/schemas/RunResult"
        state:
          description: "State of a run: waiting for its agent, allowed to start, or final. Of the final states, only ended certainly ran, and indeterminate may have."
          enum:
            - ordered
            - granted
            - ended
            - expired
            - refused
            - stopped
            - indeterminate
          type: string
        stop:
          $ref: "#/components/schemas/RunStop"
      required:
        - id
        - name
        - facility
        - state
        - batch
      type: object
    RunBatch:
      properties:
        name:
          type: string
        order:
          $ref: "#/components/schemas/RunOrder"
        ordered_at:
          format: date-time
          type: string
        ordered_by:
          type: string
        start_before:
          format: date-time
          type: string
      required:
        - name
        - order
        - start_before
      type: object
    RunOrder:
      properties:
        append_file:
          type: boolean
        command:
          type: string
        directory:
          type: string
        env:
          additionalProperties:
            type: string
          type: object
        grace:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        job:
          type: string
        keep_output:
          format: int64
          type: integer
        login:
          type: boolean
        output_file:
          type: string
        run:
          type: string
        script:
          type: string
        script_bytes:
          type: boolean
        session:
          type: string
        stop_command:
          type: string
        task: {}
        user:
          type: string
      required:
        - run
        - session
        - job
        - keep_output
      type: object
    RunPage:
      properties:
        next:
          format: int64
          minimum: 0
          type: integer
        runs:
          items:
            $ref: "#/components/schemas/Run"
          type:
            - array
            - "null"
      required:
        - runs
      type: object
    RunResult:
      properties:
        captured:
          additionalProperties:
            type: string
          type: object
        detail:
          type: string
        elapsed:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        end:
          description: How a run ended, as its agent knows it.
          enum:
            - exited
            - signalled
            - not-started
            - indeterminate
          type: string
        ended_at:
          format: date-time
          type: string
        exit_code:
          format: int64
          type: integer
        facility:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        forbidden:
          type: boolean
        output_incomplete:
          type: boolean
        request:
          type: string
        run:
          type: string
        signal:
          type: string
        started_at:
          format: date-time
          type: string
        stderr:
          $ref: "#/components/schemas/Output"
        stdout:
          $ref: "#/components/schemas/Output"
      required:
        - run
        - facility
        - end
        - stdout
        - stderr
      type: object
    RunStop:
      properties:
        at:
          format: date-time
          type: string
        by:
          type: string
        force:
          type: boolean
        id:
          format: int64
          minimum: 0
          type: integer
      required:
        - id
        - at
        - by
      type: object
    SDElement:
      properties:
        id:
          type: string
        params:
          items:
            $ref: "#/components/schemas/SDParam"
          type:
            - array
            - "null"
      required:
        - id
      type: object
    SDParam:
      properties:
        name:
          type: string
        value:
          type: string
      required:
        - name
        - value
      type: object
    SNMPAccess:
      additionalProperties: false
      properties:
        community:
          description: The community, for SNMP versions 1 and 2c.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        retries:
          description: How often a request without an answer is repeated.
          format: int64
          type: integer
        timeout:
          description: How long to wait for an answer.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        user:
          $ref: "#/components/schemas/SNMPUser"
          description: The user, for version 3.
        version:
          description: 1, 2c (default) or 3.
          type: string
      type: object
    SNMPFields:
      properties:
        agent_address:
          type: string
        community:
          type: string
        context_name:
          type: string
        engine_id:
          type: string
        enterprise:
          type: string
        generic:
          format: int64
          type: integer
        inform:
          type: boolean
        request_id:
          format: int32
          minimum: 0
          type: integer
        security_level:
          type: string
        specific:
          format: int64
          type: integer
        trap_oid:
          type: string
        uptime:
          format: int32
          minimum: 0
          type: integer
        user:
          type: string
        varbinds:
          items:
            $ref: "#/components/schemas/Varbind"
          type:
            - array
            - "null"
        version:
          type: string
      required:
        - version
        - trap_oid
        - uptime
      type: object
    SNMPUser:
      additionalProperties: false
      properties:
        auth:
          description: MD5, SHA, SHA-224, SHA-256, SHA-384 or SHA-512.
          type: string
        auth_pass:
          description: The authentication passphrase.
          format: password
          type: string
        name:
          description: The user's name.
          type: string
        priv:
          description: DES, AES, AES-192, AES-256, AES-192-C or AES-256-C.
          type: string
        priv_pass:
          description: The privacy passphrase.
          format: password
          type: string
      required:
        - name
      type: object
    SSHAccess:
      additionalProperties: false
      properties:
        host_key:
          description: The accepted fingerprints, separated by spaces.
          type: string
        passphrase:
          description: The passphrase of the private key.
          format: password
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        private_key:
          description: The private key, as PEM.
          format: password
          type: string
        user:
          description: The account to sign in as.
          type: string
      required:
        - user
      type: object
    SafeModeEnd:
      properties:
        resumed:
          description: The objects and tasks that run again.
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - resumed
      type: object
    Schedule:
      additionalProperties: false
      properties:
        calendar:
          description: A time is due only while this calendar operates.
          type: string
        cron:
          description: Five columns as in a crontab, or @hourly, @daily, @weekly, @monthly or @yearly.
          type: string
        every:
          description: An interval in whole minutes, up to 24h.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        from:
          description: The time of day from which every is counted. Default 00:00.
          type: string
        time_zone:
          description: "An IANA name. Default: the calendar's, or UTC."
          type: string
      type: object
    Scope:
      additionalProperties: false
      properties:
        credentials:
          description: Names of shared credentials. They precede those of the enclosing scopes.
          items:
            type: string
          type:
            - array
            - "null"
        description:
          description: Free text for people.
          type: string
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        name:
          description: A title for people.
          type: string
        nodes:
          description: Its own members, without those of the scopes below it.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        parent:
          description: The enclosing scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        via:
          description: The node or scope whose agent runs the network checks.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - id
      type: object
    ScopeView:
      properties:
        built_in:
          description: Its members are computed.
          readOnly: true
          type: boolean
        count:
          description: Nodes in it and in the scopes below it.
          format: int64
          readOnly: true
          type: integer
        description:
          type: string
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        name:
          type: string
        parent:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
      required:
        - id
        - count
      type: object
    SessionDetail:
      properties:
        day:
          type: string
        given:
          additionalProperties:
            type: string
          type: object
        id:
          type: string
        number:
          format: int64
          minimum: 0
          type: integer
        started_at:
          format: date-time
          type: string
        trigger:
          $ref: "#/components/schemas/JobTrigger"
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        whole:
          $ref: "#/components/schemas/SessionTree"
        work:
          type: string
      required:
        - whole
        - number
        - id
        - unit
        - trigger
        - started_at
      type: object
    SessionHead:
      properties:
        day:
          type: string
        given:
          additionalProperties:
            type: string
          type: object
        id:
          type: string
        made_up_by:
          type: string
        number:
          format: int64
          minimum: 0
          type: integer
        persons:
          items:
            $ref: "#/components/schemas/JobWait"
          type:
            - array
            - "null"
        started_at:
          format: date-time
          type: string
        trigger:
          $ref: "#/components/schemas/JobTrigger"
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        whole:
          $ref: "#/components/schemas/SessionJob"
        work:
          type: string
        worst:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
      required:
        - whole
        - number
        - id
        - unit
        - trigger
        - started_at
      type: object
    SessionJob:
      properties:
        deferred:
          type: boolean
        detail:
          type: string
        ended_at:
          format: date-time
          type: string
        forced:
          type: boolean
        halted:
          format: int64
          type: integer
        held:
          type: boolean
        held_by:
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        kept:
          type: boolean
        late:
          items:
            type: string
          type:
            - array
            - "null"
        listing:
          type: boolean
        met:
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        next_at:
          format: date-time
          type: string
        orders:
          format: int64
          type: integer
        passed:
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        queued_at:
          format: date-time
          type: string
        reason:
          description: "Why a job ended: failed means that it could not be started, unmet that its conditions can never be met, set that an operator set its end."
          enum:
            - ran
            - failed
            - skipped
            - unmet
            - stopped
            - set
          type: string
        session:
          type: string
        skip:
          type: boolean
        skip_detail:
          type: string
        started_at:
          format: date-time
          type: string
        state:
          description: "State of a job, or of its run on a node: queued means that it waits for a slot in its queue or on the node."
          enum:
            - waiting
            - queued
            - running
            - ended
          type: string
        status:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
        stopping:
          type: boolean
        times:
          format: int64
          type: integer
        turn_at:
          format: date-time
          type: string
        value:
          format: int64
          type: integer
        was_held:
          type: boolean
        was_skip:
          type: boolean
      required:
        - session
        - job
        - state
      type: object
    SessionPage:
      properties:
        next:
          format: int64
          minimum: 0
          type: integer
        sessions:
          items:
            $ref: "#/components/schemas/SessionHead"
          type:
            - array
            - "null"
      required:
        - sessions
      type: object
    SessionRun:
      properties:
        child:
          type: string
        detail:
          type: string
        end:
          description: How a run ended, as its agent knows it.
          enum:
            - exited
            - signalled
            - not-started
            - indeterminate
          type: string
        ended_at:
          format: date-time
          type: string
        from:
          type: string
        interrupted:
          type: boolean
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        output:
          additionalProperties:
            type: string
          type: object
        priority:
          format: int64
          type: integer
        queued_at:
          format: date-time
          type: string
        resume:
          type: boolean
        run:
          type: string
        session:
          type: string
        start:
          $ref: "#/components/schemas/JobStart"
        state:
          description: "State of a job, or of its run on a node: queued means that it waits for a slot in its queue or on the node."
          enum:
            - waiting
            - queued
            - running
            - ended
          type: string
        status:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
        value:
          format: int64
          type: integer
      required:
        - session
        - job
        - state
      type: object
    SessionTree:
      properties:
        deferred:
          type: boolean
        detail:
          type: string
        ended_at:
          format: date-time
          type: string
        forced:
          type: boolean
        halted:
          format: int64
          type: integer
        held:
          type: boolean
        held_by:
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        jobs:
          items:
            $ref: "#/components/schemas/SessionTree"
          type:
            - array
            - "null"
        kept:
          type: boolean
        late:
          items:
            type: string
          type:
            - array
            - "null"
        listing:
          type: boolean
        met:
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        name:
          type: string
        next_at:
          format: date-time
          type: string
        next_turn:
          type: boolean
        orders:
          format: int64
          type: integer
        passed:
          items:
            format: int64
            type: integer
          type:
            - array
            - "null"
        queued_at:
          format: date-time
          type: string
        reason:
          description: "Why a job ended: failed means that it could not be started, unmet that its conditions can never be met, set that an operator set its end."
          enum:
            - ran
            - failed
            - skipped
            - unmet
            - stopped
            - set
          type: string
        runs:
          items:
            $ref: "#/components/schemas/SessionRun"
          type:
            - array
            - "null"
        session:
          type: string
        skip:
          type: boolean
        skip_detail:
          type: string
        started_at:
          format: date-time
          type: string
        state:
          description: "State of a job, or of its run on a node: queued means that it waits for a slot in its queue or on the node."
          enum:
            - waiting
            - queued
            - running
            - ended
          type: string
        status:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
        stopping:
          type: boolean
        times:
          format: int64
          type: integer
        turn_at:
          format: date-time
          type: string
        value:
          format: int64
          type: integer
        waits:
          items:
            $ref: "#/components/schemas/JobWait"
          type:
            - array
            - "null"
        was_held:
          type: boolean
        was_skip:
          type: boolean
      required:
        - session
        - job
        - state
      type: object
    SnmpagentVariable:
      properties:
        oid:
          type: string
        value:
          type: string
      required:
        - oid
        - value
      type: object
    SourceRule:
      additionalProperties: false
      properties:
        charset:
          description: "shift_jis, euc-jp or iso-8859-1, for messages that are not UTF-8. Default: detect it."
          type: string
        dedup:
          $ref: "#/components/schemas/DedupRule"
          description: Replaces the rule of the kind.
        kinds:
          description: "Only these kinds of traps. Default: all."
          items:
            description: Kind of trap.
            enum:
              - syslog
              - snmptrap
              - customtrap
              - internal
            type: string
          type:
            - array
            - "null"
        source:
          description: An address prefix.
          type: string
      required:
        - source
      type: object
    SpoolStatus:
      properties:
        appended:
          format: int64
          minimum: 0
          type: integer
        bytes:
          format: int64
          type: integer
        depth:
          format: int64
          minimum: 0
          type: integer
        last_error:
          type: string
        limit_bytes:
          format: int64
          type: integer
        oldest_at:
          format: date-time
          type: string
        overflowed:
          format: int64
          minimum: 0
          type: integer
      required:
        - depth
        - bytes
        - limit_bytes
        - appended
        - overflowed
      type: object
    SsoGroupRole:
      additionalProperties: false
      properties:
        name:
          description: A value of the groups claim.
          type: string
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - name
        - role
      type: object
    SsoProvider:
      additionalProperties: false
      properties:
        ca:
          description: "PEM. Default: the system's CAs."
          type: string
        client_id:
          description: Register it with the redirect URI https://HOST:PORT/sign-in/oidc/callback for each address of the console.
          type: string
        client_secret:
          description: Omit it for a public client.
          format: password
          type: string
        emergency_users:
          description: Local users who may always sign in with a password.
          items:
            type: string
          type:
            - array
            - "null"
        groups:
          description: The first group that has the user decides the role.
          items:
            $ref: "#/components/schemas/SsoGroupRole"
          type:
            - array
            - "null"
        groups_claim:
          description: Default groups. Dots select a nested claim, such as realm_access.roles.
          type: string
        issuer:
          description: The provider's https URL, exactly as in its tokens.
          type: string
        name:
          description: Its users are called USER@NAME.
          type: string
        oauth_scopes:
          description: "Besides openid. Default: those of profile, email, groups and offline_access that the provider offers."
          items:
            type: string
          type:
            - array
            - "null"
        required:
          description: Refuse passwords, except those of the emergency users.
          type: boolean
        user_claim:
          description: Default preferred_username. Users must not be able to change it.
          type: string
      required:
        - name
        - issuer
        - client_id
        - groups
      type: object
    SsoStep:
      properties:
        detail:
          type: string
        ok:
          type: boolean
        step:
          enum:
            - discovery
            - keys
            - credentials
          type: string
      required:
        - step
        - ok
        - detail
      type: object
    StartedSession:
      properties:
        id:
          type: string
      required:
        - id
      type: object
    StopRuns:
      additionalProperties: false
      properties:
        force:
          description: "Do not wait for agents that have not reported the end: such a run becomes indeterminate, and may still be running."
          type: boolean
      type: object
    Switch:
      properties:
        address:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        at:
          format: date-time
          type: string
        barrier:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        cause:
          description: Cause of the leadership change.
          enum:
            - planned
            - health
            - died
            - hung
            - silent
            - started
            - stepped
            - restarted
          type: string
        detail:
          type: string
        detect:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        drill:
          type: boolean
        elect:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        fenced:
          type: string
        from:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        term:
          format: int64
          minimum: 0
          type: integer
        to:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
      required:
        - term
        - to
        - at
        - cause
        - detect
        - elect
        - barrier
        - address
      type: object
    SyslogFields:
      properties:
        app:
          type: string
        facility:
          format: int32
          minimum: 0
          type: integer
        format:
          type: string
        has_pri:
          type: boolean
        msgid:
          type: string
        procid:
          type: string
        sequence:
          type: string
        structured_data:
          items:
            $ref: "#/components/schemas/SDElement"
          type:
            - array
            - "null"
        time:
          type: string
        timestamp:
          format: date-time
          type: string
      required:
        - format
        - facility
        - has_pri
      type: object
    TemplatesAvailable:
      properties:
        defaults:
          additionalProperties:
            type: string
          description: By parameter.
          type: object
        description:
          type: string
        discover:
          description: Discovery proposes the template for hosts with all these traits, such as snmp or port-6379. no- negates one.
          items:
            type: string
          type:
            - array
            - "null"
        down:
          description: The monitor whose critical alert withholds the node's other alerts, or agent-connection.
          type: string
        monitors:
          description: Without on. Their values are the parameters' defaults.
          items:
            $ref: "#/components/schemas/TemplatesMember"
          type:
            - array
            - "null"
        name:
          type: string
        parameters:
          description: What may be chosen when the template is applied.
          items:
            $ref: "#/components/schemas/TemplatesParameter"
          type:
            - array
            - "null"
        service:
          description: down withholds only the alerts of this template's monitors.
          type: boolean
        shipped:
          description: It comes with Futago, and the site has none of this name.
          type: boolean
      required:
        - shipped
        - defaults
        - name
        - monitors
      type: object
    TemplatesMember:
      additionalProperties: false
      properties:
        agent:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Checks that the node's agent is connected.
        allow_empty:
          description: Finding no items, rows, processes or log files is healthy.
          type: boolean
        calendar:
          description: Checks run only while this calendar operates.
          type: string
        command:
          $ref: "#/components/schemas/MonitoringCommand"
          description: Runs a command or Nagios plugin.
        confirm:
          description: Consecutive bad results before an alert is raised or gets worse. Default 1.
          format: int64
          type: integer
        cpu:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures CPU use.
        description:
          description: Free text for people.
          type: string
        disabled:
          description: Only jobs and tests run a disabled monitor.
          type: boolean
        disk:
          $ref: "#/components/schemas/MonitoringDisk"
          description: Measures the use of file systems.
        disk_io:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures disk I/O.
        dns:
          $ref: "#/components/schemas/MonitoringDNS"
          description: Resolves a name.
        event_log:
          $ref: "#/components/schemas/MonitoringEventLog"
          description: Reads a Windows event log.
        every:
          description: 1s to 24h. Default 1m; 1s for log files.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        exclude:
          description: No discovered items whose key matches.
          type: string
        failure:
          description: Priority of a failed check. Default critical.
          enum:
            - critical
            - warning
            - unknown
          type: string
        http:
          $ref: "#/components/schemas/MonitoringHTTP"
          description: Sends HTTP requests.
        include:
          description: Only discovered items whose key matches.
          type: string
        log:
          $ref: "#/components/schemas/MonitoringLog"
          description: Reads log files.
        memory:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures memory use.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        network:
          $ref: "#/components/schemas/MonitoringNoOptions"
          description: Measures network interfaces.
        nfs:
          $ref: "#/components/schemas/MonitoringNFS"
          description: Reads the attributes of an exported directory.
        ntp:
          $ref: "#/components/schemas/MonitoringEndpoint"
          description: Asks a time server.
        "on":
          description: Must be empty.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        overrides:
          description: Exceptions for nodes and items. Later ones win.
          items:
            $ref: "#/components/schemas/MonitoringOverride"
          type:
            - array
            - "null"
        ping:
          $ref: "#/components/schemas/MonitoringPing"
          description: Sends ICMP echo requests.
        process:
          $ref: "#/components/schemas/MonitoringProcess"
          description: Counts processes.
        prometheus:
          $ref: "#/components/schemas/MonitoringPrometheus"
          description: Reads one metric from an exporter.
        promql:
          $ref: "#/components/schemas/MonitoringPromQL"
          description: Evaluates a query on the metric history.
        runbook:
          description: What to do, or a link to it. Messages show it.
          type: string
        samba:
          $ref: "#/components/schemas/MonitoringSamba"
          description: Connects to an SMB share.
        scrape:
          $ref: "#/components/schemas/MonitoringScrape"
          description: Stores all metrics of an exporter.
        snmp:
          $ref: "#/components/schemas/MonitoringSNMP"
          description: Reads SNMP variables.
        sql:
          $ref: "#/components/schemas/MonitoringSQL"
          description: Runs a query, whose numeric columns are the metrics.
        systemd:
          $ref: "#/components/schemas/MonitoringSystemd"
          description: Checks that a unit is active.
        tcp:
          $ref: "#/components/schemas/MonitoringTCP"
          description: Connects to a port.
        thresholds:
          additionalProperties:
            $ref: "#/components/schemas/MonitoringThreshold"
          description: By metric name.
          type: object
        timeout:
          description: At most 5m. Default 10s.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        via:
          description: "The node, or one of the scope, whose agent runs the check; or _leader. Default for network checks: the via of the monitored node."
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$|^_leader$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        windows_counter:
          $ref: "#/components/schemas/MonitoringWindowsCounter"
          description: Reads a Windows performance counter.
        windows_resource:
          $ref: "#/components/schemas/MonitoringWindowsResource"
          description: Measures a resource of a Windows host.
        windows_service:
          $ref: "#/components/schemas/MonitoringWindowsService"
          description: Checks a Windows service.
        wql:
          $ref: "#/components/schemas/MonitoringWQL"
          description: Runs a WMI query.
      required:
        - name
      type: object
    TemplatesParameter:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        sets:
          description: Fields, as MONITOR.FIELD.FIELD. The monitor * means all of them.
          items:
            type: string
          type:
            - array
            - "null"
        variable:
          description: "Instead of sets: each node needs a variable of this name."
          type: boolean
      required:
        - name
      type: object
    TemplatesPlan:
      properties:
        dependencies:
          description: For POST /api/v1/dependencies.
          items:
            $ref: "#/components/schemas/AlertDependency"
          type:
            - array
            - "null"
        monitors:
          description: For POST /api/v1/monitors.
          items:
            $ref: "#/components/schemas/MonitoringMonitor"
          type:
            - array
            - "null"
        repository:
          $ref: "#/components/schemas/Repository"
          description: For PUT /api/v1/repository.
        uses:
          items:
            $ref: "#/components/schemas/TemplatesUse"
          type:
            - array
            - "null"
        warnings:
          items:
            type: string
          type:
            - array
            - "null"
      required:
        - uses
      type: object
    TemplatesTemplate:
      additionalProperties: false
      properties:
        description:
          description: Free text for people.
          type: string
        discover:
          description: Discovery proposes the template for hosts with all these traits, such as snmp or port-6379. no- negates one.
          items:
            type: string
          type:
            - array
            - "null"
        down:
          description: The monitor whose critical alert withholds the node's other alerts, or agent-connection.
          type: string
        monitors:
          description: Without on. Their values are the parameters' defaults.
          items:
            $ref: "#/components/schemas/TemplatesMember"
          type:
            - array
            - "null"
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        parameters:
          description: What may be chosen when the template is applied.
          items:
            $ref: "#/components/schemas/TemplatesParameter"
          type:
            - array
            - "null"
        service:
          description: down withholds only the alerts of this template's monitors.
          type: boolean
      required:
        - name
        - monitors
      type: object
    TemplatesUse:
      properties:
        id:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        monitors:
          items:
            type: string
          type:
            - array
            - "null"
        "on":
          description: The node or scope that the monitors are on.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        scope:
          description: id is a scope.
          type: boolean
      required:
        - id
        - "on"
        - monitors
      type: object
    ThirdVoteStatus:
      properties:
        address:
          type: string
        cut_off:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        fencing:
          type: boolean
        holders:
          type: string
        kind:
          type: string
        only_fencer:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
        problem:
          type: string
        problem_fact:
          $ref: "#/components/schemas/Fact"
        reachable:
          type: boolean
        read_at:
          format: date-time
          type: string
        solo:
          type: boolean
        term:
          format: int64
          minimum: 0
          type: integer
        version:
          format: int64
          minimum: 0
          type: integer
        voted_for:
          description: "Member of the cluster: managers a and b, third vote w."
          enum:
            - a
            - b
            - w
          type: string
      required:
        - kind
        - reachable
        - solo
      type: object
    TimeseriesDeleted:
      properties:
        series:
          format: int64
          type: integer
      required:
        - series
      type: object
    TimeseriesDeletion:
      additionalProperties: false
      properties:
        dry_run:
          description: Only count them.
          type: boolean
        match:
          description: A PromQL selector, such as requests_total{job="shop"}.
          maxLength: 16384
          type: string
        source:
          description: A monitor or sender, as the list of the largest users names it.
          maxLength: 300
          type: string
      type: object
    TimeseriesMetricUsage:
      properties:
        label:
          description: The label that has the most values.
          type: string
        metric:
          type: string
        series:
          format: int64
          type: integer
        source:
          description: A monitor, customtrap, or remote-write:SENDER. Empty if it was stored below cluster version 4.
          type: string
        source_series:
          format: int64
          type: integer
        values:
          format: int64
          type: integer
      required:
        - source
        - source_series
        - metric
        - series
      type: object
    TimeseriesUsage:
      properties:
        metrics:
          description: Up to 3 large metrics of each of the 20 largest sources.
          items:
            $ref: "#/components/schemas/TimeseriesMetricUsage"
          type:
            - array
            - "null"
        series:
          description: Of all sources.
          format: int64
          type: integer
      required:
        - series
        - metrics
      type: object
    TokenView:
      properties:
        created_at:
          description: When it was created.
          format: date-time
          readOnly: true
          type: string
        created_by:
          description: The user or token that created it.
          readOnly: true
          type: string
        expires_at:
          description: Missing if it never expires.
          format: date-time
          readOnly: true
          type: string
        id:
          description: Identifies it in paths.
          readOnly: true
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - id
        - name
        - role
        - created_by
      type: object
    TransferStatus:
      properties:
        bytes:
          format: int64
          type: integer
        limit_bytes:
          format: int64
          type: integer
        refused:
          format: int64
          minimum: 0
          type: integer
      required:
        - bytes
        - limit_bytes
        - refused
      type: object
    Trap:
      properties:
        charset:
          type: string
        custom:
          $ref: "#/components/schemas/CustomFields"
        host:
          type: string
        internal:
          $ref: "#/components/schemas/InternalField"
        kind:
          description: Kind of trap.
          enum:
            - syslog
            - snmptrap
            - customtrap
            - internal
          type: string
        message:
          type: string
        parsed:
          type: boolean
        problem:
          type: string
        raw:
          contentEncoding: base64
          type: string
        refused:
          type: boolean
        severity:
          description: Severity of RFC 5424, the most severe first.
          enum:
            - emerg
            - alert
            - crit
            - err
            - warning
            - notice
            - info
            - debug
          type: string
        snmp:
          $ref: "#/components/schemas/SNMPFields"
        source:
          type: string
        syslog:
          $ref: "#/components/schemas/SyslogFields"
        transport:
          description: Transport over which it arrived.
          enum:
            - udp
            - tcp
            - tls
            - http
            - https
            - internal
          type: string
        truncated:
          type: boolean
      required:
        - kind
        - transport
        - source
        - severity
        - parsed
        - message
        - raw
      type: object
    Trigger:
      additionalProperties: false
      properties:
        alone:
          description: Start no session while the last one runs.
          type: boolean
        description:
          description: Free text for people.
          type: string
        disabled:
          description: Keeps the definition, but does not use it.
          type: boolean
        each:
          description: Each late due time starts its own session.
          type: boolean
        event:
          $ref: "#/components/schemas/TriggerEvent"
          description: Starts for events.
        file:
          $ref: "#/components/schemas/TriggerFile"
          description: Starts for files.
        if_busy:
          description: With wait, a start that alone would skip waits for its turn.
          enum:
            - wait
          type: string
        late:
          description: How late a start may be.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        limit:
          $ref: "#/components/schemas/TriggerLimit"
          description: Bounds how many sessions it starts.
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        revision:
          description: Rises with each change. In a request, the revision that the change was made from.
          format: int64
          minimum: 0
          type: integer
        schedule:
          $ref: "#/components/schemas/Schedule"
          description: Starts at times.
        start:
          $ref: "#/components/schemas/JobStart"
          description: What it starts.
      required:
        - name
        - start
      type: object
    TriggerEvent:
      additionalProperties: false
      properties:
        from:
          description: Nodes and scopes.
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        kinds:
          description: "Default: all but internal."
          items:
            description: Kind of trap.
            enum:
              - syslog
              - snmptrap
              - customtrap
              - internal
            type: string
          type:
            - array
            - "null"
        pattern:
          description: A regular expression for the message. Its named groups become trigger.NAME.
          type: string
        severity:
          description: The least severity that counts.
          type: string
        source:
          description: An address or prefix.
          type: string
      type: object
    TriggerFile:
      additionalProperties: false
      properties:
        changed:
          description: A file counts again each time that it changes.
          type: boolean
        "on":
          description: A node, or a scope for each of its nodes.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        path:
          description: The name may have * and ?.
          type: string
        settled:
          description: How long its size and time must have stayed the same.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - "on"
        - path
      type: object
    TriggerLeftOut:
      properties:
        count:
          format: int64
          minimum: 0
          type: integer
        since:
          format: date-time
          type: string
        why:
          type: string
      required:
        - count
        - since
        - why
      type: object
    TriggerLimit:
      additionalProperties: false
      properties:
        sessions:
          description: 1 to 1000.
          format: int64
          type: integer
        within:
          description: 1s to 24h.
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
      required:
        - sessions
        - within
      type: object
    TriggerPlan:
      properties:
        next:
          format: date-time
          type: string
        starts:
          items:
            $ref: "#/components/schemas/PlannedStart"
          type:
            - array
            - "null"
      required:
        - starts
      type: object
    TriggerStatus:
      properties:
        alone:
          type: boolean
        description:
          type: string
        disabled:
          type: boolean
        each:
          type: boolean
        event:
          $ref: "#/components/schemas/TriggerEvent"
        file:
          $ref: "#/components/schemas/TriggerFile"
        if_busy:
          enum:
            - wait
          type: string
        late:
          description: "A duration: 500ms, 30s, 1h30m."
          examples:
            - 30s
          pattern: ^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$
          x-pattern-description: a duration like 500ms, 30s or 10m
          type: string
        left_out:
          $ref: "#/components/schemas/TriggerLeftOut"
          readOnly: true
        limit:
          $ref: "#/components/schemas/TriggerLimit"
        name:
          type: string
        next:
          format: date-time
          readOnly: true
          type: string
        problem:
          readOnly: true
          type: string
        revision:
          format: int64
          minimum: 0
          type: integer
        schedule:
          $ref: "#/components/schemas/Schedule"
        session:
          readOnly: true
          type: string
        start:
          $ref: "#/components/schemas/JobStart"
        warnings:
          items:
            type: string
          readOnly: true
          type:
            - array
            - "null"
      required:
        - name
        - start
      type: object
    TzdataRelease:
      additionalProperties: false
      properties:
        name:
          description: Always iana.
          enum:
            - iana
          type: string
        version:
          description: The IANA release, such as 2026f.
          pattern: ^[0-9]{4}[a-z]+$
          type: string
        zones:
          contentEncoding: base64
          description: A zip archive of TZif files.
          type: string
      required:
        - name
        - version
        - zones
      type: object
    UserChange:
      additionalProperties: false
      properties:
        password:
          format: password
          maxLength: 1024
          minLength: 12
          type: string
          writeOnly: true
        role:
          description: admin, operator, viewer, or the names of custom roles, separated by commas.
          type: string
      type: object
    UserView:
      properties:
        created_at:
          description: When it was created or last changed.
          format: date-time
          readOnly: true
          type: string
        name:
          description: The name. That of an object has 1 to 64 letters, digits and . _ @ -.
          type: string
        role:
          description: admin, operator, viewer, or custom roles separated by commas.
          type: string
      required:
        - name
        - role
      type: object
    Varbind:
      properties:
        oid:
          type: string
        type:
          type: string
        value:
          type: string
      required:
        - oid
        - type
        - value
      type: object
    WinRMAccess:
      additionalProperties: false
      properties:
        auth:
          description: ntlm (default), kerberos or basic.
          type: string
        ca:
          description: Certificates to trust instead of the system's, as PEM.
          type: string
        code_page:
          description: That of remote shells. Default 65001.
          format: int64
          type: integer
        fingerprint:
          description: The SHA-256 of the one accepted certificate.
          type: string
        kdc:
          description: A domain controller for Kerberos. By default DNS names one.
          type: string
        password:
          description: The account's password.
          format: password
          type: string
        port:
          description: "The server's port. Default: that of the protocol."
          format: int32
          minimum: 0
          type: integer
        tls:
          description: Connect with TLS.
          type: boolean
        user:
          description: The account to sign in as.
          type: string
      required:
        - user
      type: object
    WinrmCall:
      additionalProperties: false
      properties:
        action:
          enum:
            - check
            - identify
            - query
            - get
            - set
            - invoke
          type: string
        method:
          maxLength: 256
          type: string
        namespace:
          description: Of the query. Default root/cimv2.
          maxLength: 256
          type: string
        node:
          description: Id of a node or a scope.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
          x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
          type: string
        query:
          description: WQL.
          maxLength: 16384
          type: string
        resource:
          description: "For get, set and invoke: winrm/config, Win32_Service?Name=Spooler or a URI."
          maxLength: 2048
          type: string
        values:
          description: The settings, or the method's arguments.
          items:
            $ref: "#/components/schemas/WinrmProperty"
          maxItems: 1000
          type:
            - array
            - "null"
      required:
        - node
        - action
      type: object
    WinrmCallResult:
      properties:
        findings:
          items:
            $ref: "#/components/schemas/WinrmFinding"
          type:
            - array
            - "null"
        objects:
          items:
            items:
              $ref: "#/components/schemas/WinrmProperty"
            type:
              - array
              - "null"
          type:
            - array
            - "null"
      type: object
    WinrmFinding:
      properties:
        detail:
          type: string
        fix:
          description: Commands are for an elevated PowerShell on the host.
          type: string
        ok:
          type: boolean
        step:
          type: string
      required:
        - step
        - ok
        - detail
      type: object
    WinrmProperty:
      additionalProperties: false
      properties:
        name:
          type: string
        value:
          type: string
      required:
        - name
        - value
      type: object
    WorkJobRecord:
      properties:
        at:
          format: date-time
          type: string
        blocker:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        by:
          description: Who waived it, with their comment.
          type: string
        job:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        nested:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        net:
          type: boolean
        nodes:
          items:
            $ref: "#/components/schemas/WorkNodeResult"
          type:
            - array
            - "null"
        output:
          additionalProperties:
            type: string
          type: object
        pending:
          type: boolean
        session:
          description: The session that this result is from.
          type: string
        state:
          enum:
            - owed
            - unknown
            - done
            - waived
            - unneeded
          type: string
        status:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
        value:
          format: int64
          type: integer
        why:
          description: Why it was waived.
          type: string
      required:
        - job
        - state
      type: object
    WorkNodeResult:
      properties:
        by:
          description: Who waived it, with their comment.
          type: string
        nodes:
          items:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        session:
          description: The session that this result is from.
          type: string
        state:
          enum:
            - owed
            - unknown
            - done
            - waived
            - unneeded
          type: string
        status:
          description: End status; any is valid only in conditions.
          enum:
            - normal
            - warning
            - abnormal
            - any
          type: string
        value:
          format: int64
          type: integer
        why:
          description: Why it was waived.
          type: string
      required:
        - nodes
        - state
      type: object
    WorkUnfinishedWork:
      properties:
        cause:
          $ref: "#/components/schemas/JobTrigger"
          description: Without the trigger's values.
        day:
          type: string
        due:
          format: date-time
          type: string
        id:
          type: string
        inputs:
          additionalProperties:
            type: string
          description: What tells it apart from other work of the unit.
          type: object
        jobs:
          items:
            $ref: "#/components/schemas/WorkJobRecord"
          type:
            - array
            - "null"
        parent:
          description: The work that started it.
          type: string
        session:
          type: string
        state:
          enum:
            - failed
            - warning
            - missed
            - unknown
            - running
          type: string
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
      required:
        - id
        - unit
        - day
        - due
        - cause
        - state
        - jobs
      type: object
    WorkWorkOperation:
      additionalProperties: false
      properties:
        again:
          description: Run every job of the current unit, also those that are done or unknown.
          type: boolean
        comment:
          maxLength: 1000
          type: string
        current:
          description: Continue with the unit as it is defined now.
          type: boolean
        dry_run:
          description: Only say what would happen.
          type: boolean
        verb:
          enum:
            - continue
            - waive
          type: string
      required:
        - verb
      type: object
    WorkWorkOutcome:
      properties:
        kept:
          description: The jobs that do not run again.
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        note:
          type: string
        runs:
          description: The jobs that are owed. Some may be left out by their conditions.
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        session:
          type: string
        unit:
          description: ID of a job or a job unit.
          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
          x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
          type: string
        unknown:
          items:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
          type:
            - array
            - "null"
        work:
          type: string
      required:
        - work
        - unit
      type: object
  securitySchemes:
    password:
      description: User and password.
      scheme: basic
      type: http
    session:
      description: Session of the console.
      in: cookie
      name: __Host-futago
      type: apiKey
    token:
      description: API token (futago token create).
      scheme: bearer
      type: http
info:
  description: "Two managers that lose no trap. A standby serves reads and forwards changes to the leader; with Futago-Forward: false it returns 421 and the leader's address. Go clients must send Futago-Forward: true. Repeat a change whose outcome is unknown (504) with the same Idempotency-Key. Errors are problem documents (RFC 9457)."
  title: Futago
  version: "1"
openapi: 3.1.0
paths:
  /api/v1/agent-setup:
    get:
      description: The packages are those that this manager serves below /agent/v1/install. Requires the role operator.
      operationId: get-agent-setup
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FleetAgentSetup"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the agent packages and enrolment tokens
      tags:
        - agents
      x-futago-permission: agents:write
      x-futago-role: operator
  /api/v1/agent-tokens:
    post:
      description: A token for futago agent enrol, valid at both managers. Requires the role operator.
      operationId: create-agent-token
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewAgentToken"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JoinToken"
          description: Created
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Create an agent enrolment token
      tags:
        - agents
      x-futago-permission: agents:write
      x-futago-role: operator
  /api/v1/agent-tokens/{id}:
    delete:
      description: The agents that it has enrolled stay. Requires the role operator.
      operationId: delete-agent-token
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Revoke an enrolment token
      tags:
        - agents
      x-futago-permission: agents:write
      x-futago-role: operator
  /api/v1/agents:
    get:
      description: All enrolled agents, with their nodes and problems. The leader tracks their connections; a standby asks the leader. Requires the role viewer.
      operationId: list-agents
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AgentStatus"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Agents
      tags:
        - agents
      x-futago-permission: agents:read
      x-futago-role: viewer
  /api/v1/agents/{id}:
    delete:
      description: Both managers reject its certificate immediately. Commands already running on its host continue. Requires the role operator.
      operationId: delete-agent
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove an agent
      tags:
        - agents
      x-futago-permission: agents:write
      x-futago-role: operator
  /api/v1/alerts:
    get:
      description: Open alerts, worst first, with the status of each scope. Requires the role viewer.
      operationId: list-alerts
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: List resolved alerts, newest first, instead of open ones, worst first.
          explode: false
          in: query
          name: resolved
          schema:
            description: List resolved alerts, newest first, instead of open ones, worst first.
            type: boolean
        - description: A node or scope.
          explode: false
          in: query
          name: "on"
          schema:
            description: A node or scope.
            type: string
        - description: Monitor, rule or built-in alert; * and ? are wildcards.
          explode: false
          in: query
          name: name
          schema:
            description: Monitor, rule or built-in alert; * and ? are wildcards.
            type: string
        - description: Notifications with info are listed only among resolved alerts, and only with this filter.
          explode: false
          in: query
          name: priority
          schema:
            description: Notifications with info are listed only among resolved alerts, and only with this filter.
            enum:
              - critical
              - warning
              - unknown
              - info
            type: string
        - description: The previous page's next.
          explode: false
          in: query
          name: cursor
          schema:
            description: The previous page's next.
            format: int64
            minimum: 0
            type: integer
        - explode: false
          in: query
          name: limit
          schema:
            default: 100
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List alerts
      tags:
        - alerts
      x-futago-permission: alerts:read
      x-futago-role: viewer
  /api/v1/alerts/operations:
    post:
      description: Alerts that have resolved meanwhile are skipped. Requires the role operator.
      operationId: operate-alerts
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlertOperation"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Acknowledge, comment on, silence or resolve alerts
      tags:
        - alerts
      x-futago-permission: alerts:operate
      x-futago-role: operator
  /api/v1/alerts/{id}:
    get:
      description: Its history lists who was notified and when, or what withheld the notification. Requires the role viewer.
      operationId: get-alert
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertAlert"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one alert
      tags:
        - alerts
      x-futago-permission: alerts:read
      x-futago-role: viewer
  /api/v1/audit:
    get:
      description: Changes, sign-ins and refused requests, newest first. Requires the role admin.
      operationId: list-audit
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: A user, or "token NAME".
          explode: false
          in: query
          name: who
          schema:
            description: A user, or "token NAME".
            maxLength: 200
            type: string
        - description: Part of a path, such as nodes/web1.
          explode: false
          in: query
          name: object
          schema:
            description: Part of a path, such as nodes/web1.
            maxLength: 200
            type: string
        - explode: false
          in: query
          name: outcome
          schema:
            enum:
              - done
              - unknown
              - failed
              - refused
              - signed-in
              - omitted
            type: string
        - description: The previous page's next.
          explode: false
          in: query
          name: before
          schema:
            description: The previous page's next.
            format: int64
            minimum: 0
            type: integer
        - explode: false
          in: query
          name: limit
          schema:
            default: 100
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the audit trail
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/available-templates:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-available-templates
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/TemplatesAvailable"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the site's and the shipped templates
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: viewer
  /api/v1/backup:
    get:
      description: "A gzip-compressed tar archive of a consistent snapshot of this manager's database; intake continues meanwhile. It is complete only if it ends with SHA256SUMS (futago backup --verify). If the backup is aborted, the connection is closed, or, for clients that send TE: trailers, the trailer Futago-Problem gives the reason. Requires the role admin."
      operationId: backup
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: "Encrypts the cluster's keys, which are omitted without it: 12 characters or more, in UTF-8."
          in: header
          name: Futago-Passphrase
          schema:
            description: "Encrypts the cluster's keys, which are omitted without it: 12 characters or more, in UTF-8."
            type: string
      responses:
        "200":
          content:
            application/gzip:
              schema:
                contentMediaType: application/octet-stream
                format: binary
                type: string
          description: The backup
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: A backup of the replicated state
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/backup-schedules:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-backup-schedules
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/RetentionBackupSchedule"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List backup-schedules
      tags:
        - cluster
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-backup-schedules
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/RetentionBackupSchedule"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several backup-schedules
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/backup-schedules/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-backup-schedule
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one backup-schedule
      tags:
        - cluster
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-backup-schedule
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetentionBackupSchedule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one backup-schedule
      tags:
        - cluster
      x-futago-role: viewer
    put:
      description: A backup schedule has the leader write backups into a directory of its host, and delete the oldest. Requires the role admin.
      operationId: put-backup-schedule
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RetentionBackupSchedule"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetentionBackupSchedule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one backup-schedule
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/business-days:
    post:
      description: Each session has its day's variables and calendars, and waits until the previous day has succeeded. Requires the role operator.
      operationId: start-days
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BatchBusinessDays"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/BatchStartedDays"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start a job unit for a business day, or a range of days
      tags:
        - jobs
      x-futago-permission: jobs:operate
      x-futago-role: operator
  /api/v1/calendars:
    get:
      description: Each with whether it is in its operating hours, and when that changes. Requires the role viewer.
      operationId: list-calendars
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/CalendarState"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List calendars
      tags:
        - jobs
      x-futago-permission: calendars:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-calendars
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/Calendar"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several calendars
      tags:
        - jobs
      x-futago-permission: calendars:write
      x-futago-role: operator
  /api/v1/calendars/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-calendar
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one calendar
      tags:
        - jobs
      x-futago-permission: calendars:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-calendar
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Calendar"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one calendar
      tags:
        - jobs
      x-futago-permission: calendars:read
      x-futago-role: viewer
    put:
      description: Days are strings like "mon-fri", "2nd tue" or "25th day or previous business day", hours like "09:00-17:30" or, for a night, "22:00-26:00". The calendars that it names must exist. Requires the role operator.
      operationId: put-calendar
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Calendar"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Calendar"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one calendar
      tags:
        - jobs
      x-futago-permission: calendars:write
      x-futago-role: operator
  /api/v1/calendars/{name}/days:
    get:
      description: Operating hours, business days and holidays for each day of the month. Requires the role viewer.
      operationId: list-calendar-days
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Which month.
          explode: false
          in: query
          name: month
          required: true
          schema:
            description: Which month.
            examples:
              - 2027-01
            pattern: ^[0-9]{4}-[0-9]{2}$
            x-pattern-description: a month like 2027-01
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/CalendarDay"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: The days of a month in a calendar
      tags:
        - jobs
      x-futago-permission: calendars:read
      x-futago-role: viewer
  /api/v1/certificates:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-certificates
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AccessCertificate"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List certificates
      tags:
        - accounts
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-certificates
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AccessCertificate"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several certificates
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/certificates/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-certificate
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one certificate
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-certificate
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessCertificate"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one certificate
      tags:
        - accounts
      x-futago-role: viewer
    put:
      description: Serves the console and API under further DNS names, with the site's certificate or one from the cluster's CA. Requires the role admin.
      operationId: put-certificate
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AccessCertificate"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessCertificate"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one certificate
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/channel-tests:
    post:
      description: Masked secrets are those of the stored channel. A failed delivery is a 409 with the cause. Requires the role operator.
      operationId: test-draft-channel
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NotifyChannel"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Send a test message through a channel without storing it
      tags:
        - alerts
      x-futago-permission: channels:write
      x-futago-role: operator
  /api/v1/channels:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-channels
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/NotifyChannel"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List channels
      tags:
        - alerts
      x-futago-permission: channels:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-channels
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/NotifyChannel"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several channels
      tags:
        - alerts
      x-futago-permission: channels:write
      x-futago-role: operator
  /api/v1/channels/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-channel
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one channel
      tags:
        - alerts
      x-futago-permission: channels:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-channel
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NotifyChannel"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one channel
      tags:
        - alerts
      x-futago-permission: channels:read
      x-futago-role: viewer
    put:
      description: A channel is a destination of notifications. Only admins may set a command. Requires the role operator.
      operationId: put-channel
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NotifyChannel"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NotifyChannel"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one channel
      tags:
        - alerts
      x-futago-permission: channels:write
      x-futago-role: operator
  /api/v1/channels/{name}/test:
    post:
      description: Every request sends one. A failed delivery is a 409 with the cause. Requires the role operator.
      operationId: test-channel
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Send a test message
      tags:
        - alerts
      x-futago-permission: channels:operate
      x-futago-role: operator
  /api/v1/clock/confirm:
    post:
      description: The clock becomes the log's time. Retention then deletes whatever is too old by it. Requires the role admin.
      operationId: confirm-clock
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ClockConfirmation"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConfirmedClock"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Confirm a manager's clock
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/credentials:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-credentials
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/MonitoringCredential"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List credentials
      tags:
        - repository
      x-futago-permission: credentials:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-credentials
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/MonitoringCredential"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several credentials
      tags:
        - repository
      x-futago-permission: credentials:write
      x-futago-role: operator
  /api/v1/credentials/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-credential
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one credential
      tags:
        - repository
      x-futago-permission: credentials:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-credential
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MonitoringCredential"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one credential
      tags:
        - repository
      x-futago-permission: credentials:read
      x-futago-role: viewer
    put:
      description: A credential is a sealed SNMP community, or a user for SNMP, SQL, WinRM or SSH, that nodes, scopes and discoveries name. Requires the role operator.
      operationId: put-credential
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MonitoringCredential"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MonitoringCredential"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one credential
      tags:
        - repository
      x-futago-permission: credentials:write
      x-futago-role: operator
  /api/v1/dashboards:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-dashboards
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/DashboardDashboard"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List dashboards
      tags:
        - monitoring
      x-futago-permission: dashboards:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-dashboards
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/DashboardDashboard"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several dashboards
      tags:
        - monitoring
      x-futago-permission: dashboards:write
      x-futago-role: operator
  /api/v1/dashboards/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-dashboard
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one dashboard
      tags:
        - monitoring
      x-futago-permission: dashboards:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-dashboard
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DashboardDashboard"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one dashboard
      tags:
        - monitoring
      x-futago-permission: dashboards:read
      x-futago-role: viewer
    put:
      description: A dashboard is a saved set of graphs and tables in the console. Requires the role operator.
      operationId: put-dashboard
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DashboardDashboard"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DashboardDashboard"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one dashboard
      tags:
        - monitoring
      x-futago-permission: dashboards:write
      x-futago-role: operator
  /api/v1/dependencies:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-dependencies
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AlertDependency"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List dependencies
      tags:
        - alerts
      x-futago-permission: dependencies:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-dependencies
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AlertDependency"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several dependencies
      tags:
        - alerts
      x-futago-permission: dependencies:write
      x-futago-role: operator
  /api/v1/dependencies/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-dependency
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one dependency
      tags:
        - alerts
      x-futago-permission: dependencies:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-dependency
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertDependency"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one dependency
      tags:
        - alerts
      x-futago-permission: dependencies:read
      x-futago-role: viewer
    put:
      description: A dependency withholds the notifications of nodes while all their parents are down. Requires the role operator.
      operationId: put-dependency
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlertDependency"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertDependency"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one dependency
      tags:
        - alerts
      x-futago-permission: dependencies:write
      x-futago-role: operator
  /api/v1/destinations:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-destinations
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/DestinationDestination"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List destinations
      tags:
        - monitoring
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-destinations
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/DestinationDestination"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several destinations
      tags:
        - monitoring
      x-futago-role: admin
  /api/v1/destinations/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-destination
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one destination
      tags:
        - monitoring
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-destination
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DestinationDestination"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one destination
      tags:
        - monitoring
      x-futago-role: viewer
    put:
      description: A destination is an external store that receives a copy of all samples or of all events. Requires the role admin.
      operationId: put-destination
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DestinationDestination"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DestinationDestination"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one destination
      tags:
        - monitoring
      x-futago-role: admin
  /api/v1/diag:
    get:
      description: "A gzip-compressed tar archive: status, merged timeline, and for each member's host the configuration, metrics, goroutines and kernel, disk and network details. It contains no secrets. Requires the role admin."
      operationId: diag
      parameters:
        - description: Start time (RFC 3339), by the clock of the manager that is asked; the default is an hour ago.
          explode: false
          in: query
          name: since
          schema:
            description: Start time (RFC 3339), by the clock of the manager that is asked; the default is an hour ago.
            examples:
              - "2026-11-22T03:00:00Z"
            format: date-time
            type: string
      responses:
        "200":
          content:
            application/gzip:
              schema:
                contentMediaType: application/octet-stream
                format: binary
                type: string
          description: The archive
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Download a support bundle
      tags:
        - status
      x-futago-role: admin
  /api/v1/diary:
    get:
      description: The process log of this manager's host, and those of the other members. Each uses its own host's clock; subtract clock_offset to merge them in order. Requires the role admin.
      operationId: diary
      parameters:
        - description: Start time (RFC 3339), by the clock of the manager that is asked; the default is an hour ago.
          explode: false
          in: query
          name: since
          schema:
            description: Start time (RFC 3339), by the clock of the manager that is asked; the default is an hour ago.
            examples:
              - "2026-11-22T03:00:00Z"
            format: date-time
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Report"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the process logs
      tags:
        - status
      x-futago-role: admin
  /api/v1/directories:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-directories
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AccessDirectory"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List directories
      tags:
        - accounts
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-directories
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AccessDirectory"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several directories
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/directories/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-directory
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one directory
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-directory
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessDirectory"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one directory
      tags:
        - accounts
      x-futago-role: viewer
    put:
      description: An LDAP or Active Directory service whose users may sign in. Requires the role admin.
      operationId: put-directory
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AccessDirectory"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessDirectory"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one directory
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/directories/{name}/test:
    post:
      description: Takes the steps of a sign-in on each server, from this manager, and returns the result of each. Requires the role admin.
      operationId: test-directory
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AccessTrial"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AccessStep"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Test a directory
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/discoveries:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-discoveries
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/DiscoveryDiscovery"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List discoveries
      tags:
        - repository
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-discoveries
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/DiscoveryDiscovery"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several discoveries
      tags:
        - repository
      x-futago-role: operator
  /api/v1/discoveries/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-discovery
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one discovery
      tags:
        - repository
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-discovery
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryDiscovery"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one discovery
      tags:
        - repository
      x-futago-role: viewer
    put:
      description: A discovery scans ranges at an interval, and reports new hosts. It changes no configuration. Requires the role operator.
      operationId: put-discovery
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DiscoveryDiscovery"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryDiscovery"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one discovery
      tags:
        - repository
      x-futago-role: operator
  /api/v1/drill:
    post:
      description: The fault is really injected into the leader, shortly after the response, and the other manager takes over; futago drill measures that. The history names who ordered it. It is refused with 409 when the redundancy is not FULL, during a maintenance, and within 10 s of the last switch. Requires the role admin.
      operationId: drill
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DrillRequest"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Drill"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Practise a failover
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/event-notes:
    get:
      description: Events that do not exist are left out. Requires the role viewer.
      operationId: list-event-notes
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: The ID of an event; repeat it for several.
          explode: true
          in: query
          name: id
          schema:
            description: The ID of an event; repeat it for several.
            items:
              format: int64
              minimum: 0
              type: integer
            maxItems: 200
            type:
              - array
              - "null"
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/EventnoteView"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the confirmations, comments and MIB names of events
      tags:
        - events
      x-futago-permission: events:read
      x-futago-role: viewer
    post:
      description: Up to 200 events, all or none. Requires the role operator.
      operationId: note-events
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EventnoteOperation"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Confirm or comment on events
      tags:
        - events
      x-futago-permission: events:operate
      x-futago-role: operator
  /api/v1/events:
    get:
      description: "One page. When next is set, it is the cursor of the next page: before it, or after it when the order is asc. When complete is false the search timed out, and next continues from there. Requires the role viewer."
      operationId: list-events
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Arrived at this time or later (RFC 3339).
          explode: false
          in: query
          name: from
          schema:
            description: Arrived at this time or later (RFC 3339).
            examples:
              - "2026-11-22T03:00:00Z"
            format: date-time
            type: string
        - description: Arrived before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Arrived before this time.
            format: date-time
            type: string
        - description: Of these kinds; repeat it for several.
          explode: true
          in: query
          name: kind
          schema:
            description: Of these kinds; repeat it for several.
            items:
              enum:
                - syslog
                - snmptrap
                - customtrap
                - internal
              type: string
            type:
              - array
              - "null"
        - description: At least this severe.
          explode: false
          in: query
          name: severity
          schema:
            description: At least this severe.
            enum:
              - emerg
              - alert
              - crit
              - err
              - warning
              - notice
              - info
              - debug
            type: string
        - description: Sent from this address, or from the addresses of this prefix.
          explode: false
          in: query
          name: source
          schema:
            description: Sent from this address, or from the addresses of this prefix.
            examples:
              - 192.0.2.0/24
            maxLength: 64
            type: string
        - description: Only events whose message names this host.
          explode: false
          in: query
          name: host
          schema:
            description: Only events whose message names this host.
            maxLength: 255
            type: string
        - description: From this node, or from the nodes of this scope; repeat it for several. UNREGISTERED is from no known node.
          explode: true
          in: query
          name: facility
          schema:
            description: From this node, or from the nodes of this scope; repeat it for several. UNREGISTERED is from no known node.
            items:
              type: string
            maxItems: 100
            type:
              - array
              - "null"
        - description: Words that must all occur, "quoted phrases", and word* for a prefix.
          explode: false
          in: query
          name: text
          schema:
            description: Words that must all occur, "quoted phrases", and word* for a prefix.
            maxLength: 1000
            type: string
        - description: "Cursor: events older than the one with this id."
          explode: false
          in: query
          name: before
          schema:
            description: "Cursor: events older than the one with this id."
            format: int64
            minimum: 0
            type: integer
        - description: "Cursor: events newer than the one with this id."
          explode: false
          in: query
          name: after
          schema:
            description: "Cursor: events newer than the one with this id."
            format: int64
            minimum: 0
            type: integer
        - description: Newest first, or oldest first.
          explode: false
          in: query
          name: order
          schema:
            default: desc
            description: Newest first, or oldest first.
            enum:
              - desc
              - asc
            type: string
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List and search events
      tags:
        - events
      x-futago-permission: events:read
      x-futago-role: viewer
  /api/v1/events/stream:
    get:
      description: "Server-sent events: id is the cursor, data is one event as JSON. Each event is sent once, when it is recorded; later receipts are not sent. An idle stream sends a comment every 15 s. When the manager ends a stream, the last comment gives the reason; resume with Last-Event-ID or after, at either manager. Requires the role viewer."
      operationId: follow-events
      parameters:
        - description: Arrived at this time or later (RFC 3339).
          explode: false
          in: query
          name: from
          schema:
            description: Arrived at this time or later (RFC 3339).
            examples:
              - "2026-11-22T03:00:00Z"
            format: date-time
            type: string
        - description: Arrived before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Arrived before this time.
            format: date-time
            type: string
        - description: Of these kinds; repeat it for several.
          explode: true
          in: query
          name: kind
          schema:
            description: Of these kinds; repeat it for several.
            items:
              enum:
                - syslog
                - snmptrap
                - customtrap
                - internal
              type: string
            type:
              - array
              - "null"
        - description: At least this severe.
          explode: false
          in: query
          name: severity
          schema:
            description: At least this severe.
            enum:
              - emerg
              - alert
              - crit
              - err
              - warning
              - notice
              - info
              - debug
            type: string
        - description: Sent from this address, or from the addresses of this prefix.
          explode: false
          in: query
          name: source
          schema:
            description: Sent from this address, or from the addresses of this prefix.
            examples:
              - 192.0.2.0/24
            maxLength: 64
            type: string
        - description: Only events whose message names this host.
          explode: false
          in: query
          name: host
          schema:
            description: Only events whose message names this host.
            maxLength: 255
            type: string
        - description: From this node, or from the nodes of this scope; repeat it for several. UNREGISTERED is from no known node.
          explode: true
          in: query
          name: facility
          schema:
            description: From this node, or from the nodes of this scope; repeat it for several. UNREGISTERED is from no known node.
            items:
              type: string
            maxItems: 100
            type:
              - array
              - "null"
        - description: Words that must all occur, "quoted phrases", and word* for a prefix.
          explode: false
          in: query
          name: text
          schema:
            description: Words that must all occur, "quoted phrases", and word* for a prefix.
            maxLength: 1000
            type: string
        - description: "Cursor: start after this event. Without it and Last-Event-ID, the stream starts with the next new event."
          explode: false
          in: query
          name: after
          schema:
            description: "Cursor: start after this event. Without it and Last-Event-ID, the stream starts with the next new event."
            format: int64
            minimum: 0
            type: integer
        - description: Cursor that browsers send when they reconnect; it takes precedence over after.
          in: header
          name: Last-Event-ID
          schema:
            description: Cursor that browsers send when they reconnect; it takes precedence over after.
            pattern: ^[0-9]{1,20}$
            x-pattern-description: an event id
            type: string
        - description: Ignored.
          explode: false
          in: query
          name: before
          schema:
            description: Ignored.
            format: int64
            minimum: 0
            type: integer
        - description: "Ignored: a stream is always in ID order."
          explode: false
          in: query
          name: order
          schema:
            description: "Ignored: a stream is always in ID order."
            enum:
              - desc
              - asc
            type: string
        - description: Ignored.
          explode: false
          in: query
          name: limit
          schema:
            description: Ignored.
            format: int64
            maximum: 1000
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            text/event-stream:
              schema:
                type: string
          description: The stream
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Follow events as they are recorded
      tags:
        - events
      x-futago-permission: events:read
      x-futago-role: viewer
  /api/v1/events/{id}:
    get:
      description: The complete event, with its receipts and the raw bytes (base64). Requires the role viewer.
      operationId: get-event
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Event"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: One event
      tags:
        - events
      x-futago-permission: events:read
      x-futago-role: viewer
  /api/v1/fence:
    get:
      description: The last check of each fence device, and what waits for a host to be powered off. Requires the role viewer.
      operationId: get-fence
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FenceStatus"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the state of fencing
      tags:
        - cluster
      x-futago-role: viewer
  /api/v1/fence-devices:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-fence-devices
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/FenceDevice"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List fence-devices
      tags:
        - cluster
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-fence-devices
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/FenceDevice"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several fence-devices
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/fence-devices/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-fence-device
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one fence-device
      tags:
        - cluster
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-fence-device
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FenceDevice"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one fence-device
      tags:
        - cluster
      x-futago-role: viewer
    put:
      description: A fence device lets a manager power off the other manager's host. Requires the role admin.
      operationId: put-fence-device
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/FenceDevice"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FenceDevice"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one fence-device
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/fence/confirm:
    post:
      description: Send it to the surviving manager when fencing fails. It needs no leader. A wrong confirmation can cause split brain. Requires the role admin.
      operationId: confirm-fence
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/FenceConfirmation"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Confirm that a host is powered off
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/fence/drill:
    post:
      description: The drill continues after the response. GET /api/v1/fence shows its progress. Requires the role admin.
      operationId: drill-fence
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/FenceDrillRequest"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FenceDrillResult"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Power the standby's host off and on
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/group-hosts:
    get:
      description: Both managers' hosts, with whether they are barred. Requires the role viewer.
      operationId: list-group-hosts
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/GroupHostState"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: The hosts that may run groups
      tags:
        - groups
      x-futago-permission: groups:read
      x-futago-role: viewer
  /api/v1/group-hosts/{host}:
    put:
      description: The groups of a barred host move to the other host, if that can run them. Requires the role operator.
      operationId: put-group-host
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: host
          required: true
          schema:
            enum:
              - a
              - b
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupHostWord"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Allow a host to run groups, or bar it
      tags:
        - groups
      x-futago-permission: groups:operate
      x-futago-role: operator
  /api/v1/groups:
    get:
      description: "Each with its state, its status on each host, and its problems. The first one, managers, is built in: the managers' service with its floating addresses, which runs with the leader. Requires the role viewer."
      operationId: list-groups
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/GroupStatus"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List groups
      tags:
        - groups
      x-futago-permission: groups:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-groups
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/Group"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PutUnit"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several groups
      tags:
        - groups
      x-futago-role: admin
  /api/v1/groups/{name}:
    delete:
      description: It must be stopped first. Requires the role admin.
      operationId: delete-group
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one group
      tags:
        - groups
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-group
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Group"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one group
      tags:
        - groups
      x-futago-permission: groups:read
      x-futago-role: viewer
    put:
      description: A new group starts automatically unless it is manual. A running group continues, and its host applies the changes. Only an admin may do this, because the managers' hosts run the group's commands as root. With a revision in the body, the response is 409 if the object has changed since. Requires the role admin.
      operationId: put-group
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Group"
        required: true
      responses:
        "204":
          description: No Content
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one group
      tags:
        - groups
      x-futago-role: admin
  /api/v1/groups/{name}/operations:
    post:
      description: "The operation is asynchronous: the group's state shows its progress. 409 means that there is nothing to do. The managers' built-in group can only be moved; that transfers leadership, and needs the role admin. Requires the role operator."
      operationId: operate-group
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GroupWord"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start, stop or move a group, or clear its failures
      tags:
        - groups
      x-futago-permission: groups:operate
      x-futago-role: operator
  /api/v1/guest-status:
    get:
      description: The leader keeps it in memory; a standby asks it. Requires the role viewer.
      operationId: list-guest-status
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Only this guest.
          explode: false
          in: query
          name: guest
          schema:
            description: Only this guest.
            maxLength: 64
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/GuestStatus"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List guests and the state of their probes
      tags:
        - guests
      x-futago-role: viewer
  /api/v1/guests:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-guests
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/GuestGuest"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List guests
      tags:
        - guests
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-guests
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/GuestGuest"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several guests
      tags:
        - guests
      x-futago-role: admin
  /api/v1/guests/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-guest
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one guest
      tags:
        - guests
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-guest
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GuestGuest"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one guest
      tags:
        - guests
      x-futago-role: viewer
    put:
      description: The probes that a virtual machine's host keeps loaded in it. The name is that of the machine's node. Requires the role admin.
      operationId: put-guest
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GuestGuest"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/GuestGuest"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one guest
      tags:
        - guests
      x-futago-role: admin
  /api/v1/guests/{name}/probes/{probe}:
    delete:
      description: Succeeds if the guest has no such probe. Requires the role admin.
      operationId: unload-probe
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - in: path
          name: probe
          required: true
          schema:
            maxLength: 64
            type: string
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one probe of a guest
      tags:
        - guests
      x-futago-role: admin
    put:
      description: Creates the guest if necessary. Its host then loads the probe, and the guest status shows the result. Requires the role admin.
      operationId: load-probe
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - in: path
          name: probe
          required: true
          schema:
            maxLength: 64
            type: string
        - description: Also set the guest's hypervisor.
          explode: false
          in: query
          name: hypervisor
          schema:
            description: Also set the guest's hypervisor.
            maxLength: 64
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/GuestProbe"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Add or replace one probe of a guest
      tags:
        - guests
      x-futago-role: admin
  /api/v1/job-queues:
    get:
      description: A queue limits how many of its jobs run concurrently. Requires the role viewer.
      operationId: list-job-queues
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/JobQueue"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List job-queues
      tags:
        - jobs
      x-futago-permission: job-queues:read
      x-futago-role: viewer
  /api/v1/job-queues/{name}:
    delete:
      description: Rejected while a unit uses it. Requires the role operator.
      operationId: delete-job-queue
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one job queue
      tags:
        - jobs
      x-futago-permission: job-queues:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-job-queue
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JobQueue"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one job queue
      tags:
        - jobs
      x-futago-permission: job-queues:read
      x-futago-role: viewer
    put:
      description: Running jobs continue. Requires the role operator.
      operationId: put-job-queue
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/QueuePlaces"
        required: true
      responses:
        "204":
          description: No Content
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one job queue
      tags:
        - jobs
      x-futago-permission: job-queues:write
      x-futago-role: operator
  /api/v1/jobs:
    get:
      description: Without their jobs. Requires the role viewer.
      operationId: list-jobs
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/JobUnitHead"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List jobs
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-units
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/JobUnit"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PutUnit"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several jobs
      tags:
        - jobs
      x-futago-permission: jobs:write
      x-futago-role: operator
  /api/v1/jobs/{id}:
    delete:
      description: Its sessions continue, and stay in the history. Requires the role operator.
      operationId: delete-jobs
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one job unit
      tags:
        - jobs
      x-futago-permission: jobs:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-jobs
      parameters:
        - in: path
          name: id
          required: true
          schema:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JobUnit"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one job unit
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
    put:
      description: Running sessions keep the previous definition. With a revision in the body, the response is 409 if the object has changed since. Requires the role operator.
      operationId: put-jobs
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/JobUnit"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PutUnit"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one job unit
      tags:
        - jobs
      x-futago-permission: jobs:write
      x-futago-role: operator
  /api/v1/jobs/{id}/plan:
    get:
      description: A simulation in which every run succeeds instantly and every approval is given immediately. Requires the role viewer.
      operationId: plan-jobs
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: ID of a job or a job unit.
          in: path
          name: id
          required: true
          schema:
            description: ID of a job or a job unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: A job or net of the unit; the default is the whole unit.
          explode: false
          in: query
          name: job
          schema:
            description: A job or net of the unit; the default is the whole unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: Start time to assume; the default is now.
          explode: false
          in: query
          name: at
          schema:
            description: Start time to assume; the default is now.
            format: date-time
            type: string
        - description: "Variables: NAME=VALUE."
          explode: true
          in: query
          name: set
          schema:
            description: "Variables: NAME=VALUE."
            items:
              type: string
            type:
              - array
              - "null"
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/JobStep"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: What a session would do
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/join-tokens:
    post:
      description: A one-time token for futago join, valid at the manager that issued it, whether leader or standby. Requires the role admin.
      operationId: create-join-token
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewJoinToken"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/JoinToken"
          description: Created
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Create a join token
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/logins:
    post:
      description: Needs Basic authentication. The token acts as the user on both managers for 12 hours, or until the password changes. Requires the role viewer.
      operationId: create-login
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Login"
          description: Created
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Exchange a password for a temporary token
      tags:
        - accounts
      x-futago-role: viewer
  /api/v1/maintenance/{member}:
    delete:
      description: Its absence is reported again. It does not take leadership back. Requires the role admin.
      operationId: end-maintenance
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: member
          required: true
          schema:
            enum:
              - a
              - b
            type: string
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: End a manager's maintenance
      tags:
        - cluster
      x-futago-role: admin
    put:
      description: That manager transfers leadership and leads only if the other one cannot; its absence is expected. The response is sent once the other manager leads, or after 5 s. The status shows the current maintenance. It is refused while the other manager is in maintenance. Requires the role admin.
      operationId: put-maintenance
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: member
          required: true
          schema:
            enum:
              - a
              - b
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewMaintenance"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Maintenance"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start or change a manager's maintenance
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/mib-uploads:
    post:
      description: All modules are stored, or none. Requires the role operator.
      operationId: upload-mibs
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Compile without storing anything.
          explode: false
          in: query
          name: dry_run
          schema:
            description: Compile without storing anything.
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/MibFile"
              maxItems: 1000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/MibReport"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Compile and store MIB files
      tags:
        - events
      x-futago-permission: mibs:write
      x-futago-role: operator
  /api/v1/mibs:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-mibs
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/MibModule"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List mibs
      tags:
        - events
      x-futago-permission: mibs:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-mibs
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/MibModule"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several mibs
      tags:
        - events
      x-futago-permission: mibs:write
      x-futago-role: operator
  /api/v1/mibs/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-mib
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one mib
      tags:
        - events
      x-futago-permission: mibs:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-mib
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MibModule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one mib
      tags:
        - events
      x-futago-permission: mibs:read
      x-futago-role: viewer
    put:
      description: A compiled MIB module names SNMP traps and their bindings. Requires the role operator.
      operationId: put-mib
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MibModule"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MibModule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one mib
      tags:
        - events
      x-futago-permission: mibs:write
      x-futago-role: operator
  /api/v1/milestones/{entry}:
    get:
      description: The running hash is stored for configuration changes, reports and every few thousand entries. Two histories with the same hash are identical up to that entry. Requires the role viewer.
      operationId: get-milestone
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: entry
          required: true
          schema:
            format: int64
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Milestone"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the state hash at a log entry
      tags:
        - cluster
      x-futago-role: viewer
  /api/v1/monitor-status:
    get:
      description: The leader keeps them in memory; a standby asks it. Requires the role viewer.
      operationId: list-monitor-status
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - explode: false
          in: query
          name: monitor
          schema:
            maxLength: 64
            type: string
        - description: A node or scope.
          explode: false
          in: query
          name: "on"
          schema:
            description: A node or scope.
            maxLength: 64
            type: string
        - description: The previous page's next.
          explode: false
          in: query
          name: after
          schema:
            description: The previous page's next.
            maxLength: 130
            type: string
        - explode: false
          in: query
          name: limit
          schema:
            default: 200
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MonitoringPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the latest results of monitors
      tags:
        - monitoring
      x-futago-permission: monitors:read
      x-futago-role: viewer
  /api/v1/monitor-tests:
    post:
      description: Nothing is stored and no alert is raised. A repeated request checks again. On UNREGISTERED, a check that names its own target runs without a node. Requires the role operator.
      operationId: test-monitor
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MonitoringMonitor"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/MonitoringStatus"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Run a monitor once
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
  /api/v1/monitors:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-monitors
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/MonitoringMonitor"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List monitors
      tags:
        - monitoring
      x-futago-permission: monitors:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-monitors
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/MonitoringMonitor"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several monitors
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
  /api/v1/monitors/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-monitor
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one monitor
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-monitor
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MonitoringMonitor"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one monitor
      tags:
        - monitoring
      x-futago-permission: monitors:read
      x-futago-role: viewer
    put:
      description: A monitor runs one check at an interval on a node or on each node of a scope. Requires the role operator.
      operationId: put-monitor
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MonitoringMonitor"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MonitoringMonitor"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one monitor
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
  /api/v1/nodes:
    get:
      description: All nodes in the order of their ids, or those of a scope and of the scopes below it. Secrets are shown as ********. Requires the role viewer.
      operationId: list-nodes
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: A scope, built-in ones too, or a single node.
          explode: false
          in: query
          name: scope
          schema:
            description: A scope, built-in ones too, or a single node.
            maxLength: 64
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/NodeView"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Nodes
      tags:
        - repository
      x-futago-permission: nodes:read
      x-futago-role: viewer
  /api/v1/nodes/{id}:
    delete:
      description: It leaves its scopes and the lists that name it, and the monitors, rules and overrides for only this node go with it. Its events stay. Requires the role operator.
      operationId: delete-node
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one node
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-node
      parameters:
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeView"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one node
      tags:
        - repository
      x-futago-permission: nodes:read
      x-futago-role: viewer
    put:
      description: Requires the role operator.
      operationId: put-node
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NodeView"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Imported"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one node
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
  /api/v1/oidc-providers:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-oidc-providers
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/SsoProvider"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List oidc-providers
      tags:
        - accounts
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-oidc-providers
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/SsoProvider"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several oidc-providers
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/oidc-providers/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-oidc
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one oidc
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-oidc
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SsoProvider"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one oidc
      tags:
        - accounts
      x-futago-role: viewer
    put:
      description: The OpenID Connect provider for single sign-on. A cluster has at most one. Requires the role admin.
      operationId: put-oidc
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SsoProvider"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SsoProvider"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one oidc
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/oidc-tests:
    post:
      description: Tests the settings in the body from this manager, without saving them, and returns the result of each step. Requires the role admin.
      operationId: test-oidc
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/SsoProvider"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/SsoStep"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Test an OpenID Connect provider
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/password:
    put:
      description: Ends the user's other sessions and logins. Requires the role viewer.
      operationId: change-own-password
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/PasswordChange"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Change the caller's password
      tags:
        - accounts
      x-futago-role: viewer
  /api/v1/profiles:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-profiles
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/DeviceProfile"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List profiles
      tags:
        - monitoring
      x-futago-permission: profiles:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-profiles
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/DeviceProfile"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several profiles
      tags:
        - monitoring
      x-futago-permission: profiles:write
      x-futago-role: operator
  /api/v1/profiles/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-profile
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one profile
      tags:
        - monitoring
      x-futago-permission: profiles:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-profile
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeviceProfile"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one profile
      tags:
        - monitoring
      x-futago-permission: profiles:read
      x-futago-role: viewer
    put:
      description: A device profile says which SNMP variables hold a device's CPU, memory, sensors and inventory. It replaces a shipped profile of the same name. Requires the role operator.
      operationId: put-profile
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeviceProfile"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeviceProfile"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one profile
      tags:
        - monitoring
      x-futago-permission: profiles:write
      x-futago-role: operator
  /api/v1/purge:
    post:
      description: One request works for about two seconds. Repeat it while the reply has next. Requires the role admin.
      operationId: purge-events
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RetentionPurgeRequest"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetentionPurgeResult"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Delete old events
      tags:
        - events
      x-futago-role: admin
  /api/v1/references:
    get:
      description: The references to one object, or without one all references whose target does not exist. Requires the role viewer.
      operationId: list-references
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: An object as COLLECTION/NAME, such as scopes/WEB.
          explode: false
          in: query
          name: to
          schema:
            description: An object as COLLECTION/NAME, such as scopes/WEB.
            maxLength: 128
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceLink"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List references between objects
      tags:
        - settings
      x-futago-role: viewer
  /api/v1/replays:
    get:
      description: How far futago replay has imported each one, and what it added. Requires the role viewer.
      operationId: list-replays
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/Replay"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List imported histories
      tags:
        - cluster
      x-futago-role: viewer
    post:
      description: Used by futago replay, which determines what only the other history has. A batch that does not continue where the last one ended is rejected with 409. Requires the role admin.
      operationId: replay
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ReplayBatch"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Import a batch from another history
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/reports/availability:
    get:
      description: Time is up, down, in maintenance or without data. A node is down while any of its monitors fails. Requires the role viewer.
      operationId: report-availability
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
          explode: false
          in: query
          name: period
          schema:
            description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
            maxLength: 40
            type: string
        - description: A date or time, instead of period.
          explode: false
          in: query
          name: from
          schema:
            description: A date or time, instead of period.
            maxLength: 40
            type: string
        - description: "A time, or the last date. Default: now."
          explode: false
          in: query
          name: to
          schema:
            description: "A time, or the last date. Default: now."
            maxLength: 40
            type: string
        - description: The IANA zone of dates and months. Default UTC.
          explode: false
          in: query
          name: time_zone
          schema:
            description: The IANA zone of dates and months. Default UTC.
            maxLength: 64
            type: string
        - description: What a row stands for. A check is one monitor on one node.
          explode: false
          in: query
          name: by
          schema:
            default: node
            description: What a row stands for. A check is one monitor on one node.
            enum:
              - scope
              - node
              - monitor
              - check
            type: string
        - description: Only this node or scope.
          explode: false
          in: query
          name: "on"
          schema:
            description: Only this node or scope.
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
        - description: Only this monitor.
          explode: false
          in: query
          name: monitor
          schema:
            description: Only this monitor.
            maxLength: 64
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportAvailability"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Report availability
      tags:
        - monitoring
      x-futago-permission: monitors:read
      x-futago-role: viewer
  /api/v1/reports/availability.csv:
    get:
      description: Time is up, down, in maintenance or without data. A node is down while any of its monitors fails. Requires the role viewer.
      operationId: report-availability-csv
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
          explode: false
          in: query
          name: period
          schema:
            description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
            maxLength: 40
            type: string
        - description: A date or time, instead of period.
          explode: false
          in: query
          name: from
          schema:
            description: A date or time, instead of period.
            maxLength: 40
            type: string
        - description: "A time, or the last date. Default: now."
          explode: false
          in: query
          name: to
          schema:
            description: "A time, or the last date. Default: now."
            maxLength: 40
            type: string
        - description: The IANA zone of dates and months. Default UTC.
          explode: false
          in: query
          name: time_zone
          schema:
            description: The IANA zone of dates and months. Default UTC.
            maxLength: 64
            type: string
        - description: What a row stands for. A check is one monitor on one node.
          explode: false
          in: query
          name: by
          schema:
            default: node
            description: What a row stands for. A check is one monitor on one node.
            enum:
              - scope
              - node
              - monitor
              - check
            type: string
        - description: Only this node or scope.
          explode: false
          in: query
          name: "on"
          schema:
            description: Only this node or scope.
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
        - description: Only this monitor.
          explode: false
          in: query
          name: monitor
          schema:
            description: Only this monitor.
            maxLength: 64
            type: string
      responses:
        "200":
          content:
            text/csv:
              schema:
                type: string
          description: The rows
          headers:
            Content-Type:
              schema:
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Report availability as CSV
      tags:
        - monitoring
      x-futago-permission: monitors:read
      x-futago-role: viewer
  /api/v1/reports/jobs:
    get:
      description: It counts the stored sessions that started in the period. Requires the role viewer.
      operationId: report-jobs
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
          explode: false
          in: query
          name: period
          schema:
            description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
            maxLength: 40
            type: string
        - description: A date or time, instead of period.
          explode: false
          in: query
          name: from
          schema:
            description: A date or time, instead of period.
            maxLength: 40
            type: string
        - description: "A time, or the last date. Default: now."
          explode: false
          in: query
          name: to
          schema:
            description: "A time, or the last date. Default: now."
            maxLength: 40
            type: string
        - description: The IANA zone of dates and months. Default UTC.
          explode: false
          in: query
          name: time_zone
          schema:
            description: The IANA zone of dates and months. Default UTC.
            maxLength: 64
            type: string
        - description: Only this job unit.
          explode: false
          in: query
          name: unit
          schema:
            description: Only this job unit.
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReportJobs"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Report the success and duration of job units
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/reports/jobs.csv:
    get:
      description: It counts the stored sessions that started in the period. Requires the role viewer.
      operationId: report-jobs-csv
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
          explode: false
          in: query
          name: period
          schema:
            description: today, yesterday, this-month, last-month, a month like 2026-11, a date, or a duration like 7d. Default 30d.
            maxLength: 40
            type: string
        - description: A date or time, instead of period.
          explode: false
          in: query
          name: from
          schema:
            description: A date or time, instead of period.
            maxLength: 40
            type: string
        - description: "A time, or the last date. Default: now."
          explode: false
          in: query
          name: to
          schema:
            description: "A time, or the last date. Default: now."
            maxLength: 40
            type: string
        - description: The IANA zone of dates and months. Default UTC.
          explode: false
          in: query
          name: time_zone
          schema:
            description: The IANA zone of dates and months. Default UTC.
            maxLength: 64
            type: string
        - description: Only this job unit.
          explode: false
          in: query
          name: unit
          schema:
            description: Only this job unit.
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
      responses:
        "200":
          content:
            text/csv:
              schema:
                type: string
          description: The rows
          headers:
            Content-Type:
              schema:
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Report the success and duration of job units as CSV
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/repository:
    get:
      description: All nodes and scopes as JSON or YAML, or the nodes as a table. Secrets are shown as ********. Requires the role viewer.
      operationId: get-repository
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: csv contains only the nodes.
          explode: false
          in: query
          name: format
          schema:
            default: json
            description: csv contains only the nodes.
            enum:
              - json
              - yaml
              - csv
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                type: object
            application/yaml:
              schema:
                type: string
            text/csv:
              schema:
                type: string
          description: The repository
          headers:
            Content-Type:
              schema:
                type: string
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Export nodes and scopes
      tags:
        - repository
      x-futago-permission: nodes:read
      x-futago-role: viewer
    put:
      description: Entries replace those with the same ID; the rest are kept, unless prune is set. The import is atomic. If the body has a revision that is not the current one, the response is 409. Secrets that are sent back masked stay unchanged. Requires the role operator.
      operationId: put-repository
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
        - description: application/json, application/yaml or text/csv.
          in: header
          name: Content-Type
          schema:
            description: application/json, application/yaml or text/csv.
            type: string
        - description: Remove nodes and scopes that are not in the body. Not for CSV.
          explode: false
          in: query
          name: prune
          schema:
            description: Remove nodes and scopes that are not in the body. Not for CSV.
            type: boolean
      requestBody:
        content:
          application/yaml:
            schema:
              contentMediaType: application/octet-stream
              format: binary
              type: string
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Imported"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Import nodes and scopes
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
  /api/v1/repository/removals:
    post:
      description: Removes all of them or none. Requires the role operator.
      operationId: remove-facilities
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                description: Id of a node or a scope.
                pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
                x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
                type: string
              maxItems: 10000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Imported"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove several nodes and scopes
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
  /api/v1/retention-policies:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-retention-policies
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/RetentionHistoryPolicy"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List retention-policies
      tags:
        - cluster
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-retention-policies
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/RetentionHistoryPolicy"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several retention-policies
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/retention-policies/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-retention
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one retention
      tags:
        - cluster
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-retention
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetentionHistoryPolicy"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one retention
      tags:
        - cluster
      x-futago-role: viewer
    put:
      description: The retention policy, named default, limits the age and size of the history. Requires the role admin.
      operationId: put-retention
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RetentionHistoryPolicy"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetentionHistoryPolicy"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one retention
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/roles:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-roles
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AccessRole"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List roles
      tags:
        - accounts
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role admin.
      operationId: set-roles
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AccessRole"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several roles
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/roles/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role admin.
      operationId: delete-role
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one role
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-role
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessRole"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one role
      tags:
        - accounts
      x-futago-role: viewer
    put:
      description: A custom role grants permissions by kind of object, within scopes and job units. Requires the role admin.
      operationId: put-role
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AccessRole"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AccessRole"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one role
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/routes:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-routes
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AlertRoute"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List routes
      tags:
        - alerts
      x-futago-permission: routes:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-routes
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AlertRoute"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several routes
      tags:
        - alerts
      x-futago-permission: routes:write
      x-futago-role: operator
  /api/v1/routes/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-route
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one route
      tags:
        - alerts
      x-futago-permission: routes:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-route
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertRoute"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one route
      tags:
        - alerts
      x-futago-permission: routes:read
      x-futago-role: viewer
    put:
      description: A route sends the alerts that it selects to channels. Requires the role operator.
      operationId: put-route
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlertRoute"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertRoute"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one route
      tags:
        - alerts
      x-futago-permission: routes:write
      x-futago-role: operator
  /api/v1/rule-tests:
    post:
      description: Nothing is stored and no alert is raised. A custom role must also be able to read events. Requires the role operator.
      operationId: test-rules
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EventruleDraft"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventruleReport"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Try draft rules on stored events
      tags:
        - events
      x-futago-permission: rules:write
      x-futago-role: operator
  /api/v1/rules:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-rules
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/EventruleRule"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List rules
      tags:
        - events
      x-futago-permission: rules:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-rules
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/EventruleRule"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several rules
      tags:
        - events
      x-futago-permission: rules:write
      x-futago-role: operator
  /api/v1/rules/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-rule
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one rule
      tags:
        - events
      x-futago-permission: rules:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-rule
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventruleRule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one rule
      tags:
        - events
      x-futago-permission: rules:read
      x-futago-role: viewer
    put:
      description: An event rule raises and clears alerts from syslog messages, traps and log lines. Requires the role operator.
      operationId: put-rule
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EventruleRule"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/EventruleRule"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one rule
      tags:
        - events
      x-futago-permission: rules:write
      x-futago-role: operator
  /api/v1/runs:
    get:
      description: The newest first, without scripts and output. When next is set, it is the cursor of the next page. Requires the role viewer.
      operationId: list-runs
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Only runs of this batch.
          explode: false
          in: query
          name: batch
          schema:
            description: Only runs of this batch.
            maxLength: 200
            type: string
        - description: Id of a node or a scope.
          explode: false
          in: query
          name: node
          schema:
            description: Id of a node or a scope.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first, at most 64
            type: string
        - description: "State of a run: waiting for its agent, allowed to start, or final. Of the final states, only ended certainly ran, and indeterminate may have."
          explode: false
          in: query
          name: state
          schema:
            description: "State of a run: waiting for its agent, allowed to start, or final. Of the final states, only ended certainly ran, and indeterminate may have."
            enum:
              - ordered
              - granted
              - ended
              - expired
              - refused
              - stopped
              - indeterminate
            type: string
        - description: "Cursor: runs with a smaller id."
          explode: false
          in: query
          name: before
          schema:
            description: "Cursor: runs with a smaller id."
            format: int64
            minimum: 0
            type: integer
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RunPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List runs
      tags:
        - runs
      x-futago-permission: runs:read
      x-futago-role: viewer
    post:
      description: Each node runs it at most once, when its agent fetches it. Every user with read access can read the command, its environment and its output. Requires the role operator.
      operationId: order-runs
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewRuns"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/OrderedRuns"
          description: Created
          headers:
            Location:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Run a command on nodes
      tags:
        - runs
      x-futago-permission: runs:operate
      x-futago-role: operator
  /api/v1/runs/{name}:
    get:
      description: The stored tail of each stream is base64-encoded, because it may contain any bytes. Requires the role viewer.
      operationId: get-run
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 200
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Run"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: One run with its output
      tags:
        - runs
      x-futago-permission: runs:read
      x-futago-role: viewer
  /api/v1/runs/{name}/output:
    get:
      description: "Server-sent events, whose data is JSON: a state of the run, or a part of one of its streams, with its offset there, and its bytes as base64. Output that was too fast to keep is omitted, which the offsets show. The last event has the final state, and comes after all output. A stream that ends without one can be resumed at either manager from the offsets received so far. An idle stream sends a comment every 15 s. Requires the role viewer."
      operationId: follow-run
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 200
            type: string
        - description: Number of bytes of standard output already received.
          explode: false
          in: query
          name: stdout
          schema:
            description: Number of bytes of standard output already received.
            format: int64
            minimum: 0
            type: integer
        - description: Number of bytes of standard error already received.
          explode: false
          in: query
          name: stderr
          schema:
            description: Number of bytes of standard error already received.
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            text/event-stream:
              schema:
                type: string
          description: The stream
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Follow a run's output as it is written
      tags:
        - runs
      x-futago-permission: runs:read
      x-futago-role: viewer
  /api/v1/runs/{name}/stop:
    post:
      description: Runs that have not started are cancelled. Running ones are stopped by their agents, which report the result. It is not an error if nothing is left to stop. Requires the role operator.
      operationId: stop-runs
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 200
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/StopRuns"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Stop a run, or a batch of them
      tags:
        - runs
      x-futago-permission: runs:operate
      x-futago-role: operator
  /api/v1/safe-mode/end:
    post:
      description: The objects and tasks that were suspended after repeated crashes run again. Requires the role admin.
      operationId: end-safe-mode
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SafeModeEnd"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: End safe mode
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/scans:
    get:
      description: The oldest first. Requires the role viewer.
      operationId: list-scans
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/DiscoveryScan"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the scans of discovery
      tags:
        - repository
      x-futago-role: viewer
    post:
      description: Returns at once, and changes no configuration. Requires the role operator.
      operationId: start-scan
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DiscoveryScanSettings"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryScan"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start a scan
      tags:
        - repository
      x-futago-role: operator
  /api/v1/scans/{id}:
    get:
      description: Poll it until its state is complete or incomplete. Requires the role viewer.
      operationId: get-scan
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryScan"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get a scan
      tags:
        - repository
      x-futago-role: viewer
  /api/v1/scans/{id}/accept:
    post:
      description: Returns what was stored. A repeated request stores what is still missing. Requires the role operator.
      operationId: accept-scan
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 0
            type: integer
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DiscoveryScanSelection"
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryScanProposal"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Accept what a scan proposes
      tags:
        - repository
      x-futago-role: operator
  /api/v1/scans/{id}/proposal:
    get:
      description: Compares its findings with the current configuration. Requires the role viewer.
      operationId: get-scan-proposal
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Only these hosts, by node ID or range.
          explode: true
          in: query
          name: only
          schema:
            description: Only these hosts, by node ID or range.
            items:
              type: string
            maxItems: 1000
            type:
              - array
              - "null"
        - description: Not these hosts.
          explode: true
          in: query
          name: skip
          schema:
            description: Not these hosts.
            items:
              type: string
            maxItems: 1000
            type:
              - array
              - "null"
        - explode: true
          in: query
          name: skip_templates
          schema:
            items:
              type: string
            maxItems: 300
            type:
              - array
              - "null"
        - explode: false
          in: query
          name: no_dependencies
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryScanProposal"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get what a scan proposes
      tags:
        - repository
      x-futago-role: viewer
  /api/v1/scans/{id}/stop:
    post:
      description: Its findings so far stay. Requires the role operator.
      operationId: stop-scan
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            format: int64
            minimum: 0
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DiscoveryScan"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Stop a scan
      tags:
        - repository
      x-futago-role: operator
  /api/v1/scopes:
    get:
      description: Built-in ones too, without their members. Requires the role viewer.
      operationId: list-scopes
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ScopeView"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List scopes
      tags:
        - repository
      x-futago-permission: nodes:read
      x-futago-role: viewer
  /api/v1/scopes/{id}:
    delete:
      description: Its nodes stay. It must have no scopes below it. Requires the role operator.
      operationId: delete-scope
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one scope
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
    get:
      description: With its own members, as it can be sent back. Requires the role viewer.
      operationId: get-scope
      parameters:
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Scope"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one scope
      tags:
        - repository
      x-futago-permission: nodes:read
      x-futago-role: viewer
    put:
      description: Its nodes are its own members, without those of the scopes below it. Requires the role operator.
      operationId: put-scope
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Scope"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Imported"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one scope
      tags:
        - repository
      x-futago-permission: nodes:write
      x-futago-role: operator
  /api/v1/secret-key:
    get:
      description: Requires the role admin.
      operationId: get-secret-key
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KeyringSecretKey"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Describe the key that seals secrets
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/secret-key/rotate:
    post:
      description: Needs every member. Seals the configuration's secrets with the new key, which changes the revisions of their objects. Requires the role admin.
      operationId: rotate-secret-key
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KeyringSecretKey"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Rotate the key that seals secrets
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/series/delete:
    post:
      description: A series that is still reported begins again. Requires the role admin.
      operationId: delete-series
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TimeseriesDeletion"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TimeseriesDeleted"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Delete series with their samples
      tags:
        - monitoring
      x-futago-role: admin
  /api/v1/series/top:
    get:
      description: Requires the role viewer.
      operationId: top-series
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TimeseriesUsage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List who has the most series
      tags:
        - monitoring
      x-futago-role: viewer
  /api/v1/sessions:
    get:
      description: The newest first. When next is set, it is the cursor of the next page. Requires the role viewer.
      operationId: list-sessions
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Only sessions of this unit.
          explode: false
          in: query
          name: unit
          schema:
            description: Only sessions of this unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: Only sessions that have not ended.
          explode: false
          in: query
          name: open
          schema:
            description: Only sessions that have not ended.
            type: boolean
        - description: Only sessions that ended so. A warning counts as failed.
          explode: false
          in: query
          name: result
          schema:
            description: Only sessions that ended so. A warning counts as failed.
            enum:
              - succeeded
              - failed
              - skipped
            type: string
        - description: Only sessions that had not ended before this time.
          explode: false
          in: query
          name: from
          schema:
            description: Only sessions that had not ended before this time.
            format: date-time
            type: string
        - description: Only sessions that started before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Only sessions that started before this time.
            format: date-time
            type: string
        - description: Only sessions of this business day.
          explode: false
          in: query
          name: day
          schema:
            description: Only sessions of this business day.
            format: date
            type: string
        - description: "Cursor: sessions with a smaller number."
          explode: false
          in: query
          name: before
          schema:
            description: "Cursor: sessions with a smaller number."
            format: int64
            minimum: 0
            type: integer
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 100
            description: Page size.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionPage"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List job sessions
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
    post:
      description: The session uses the unit's definition at its start. Requires the role operator.
      operationId: start-session
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewSession"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/StartedSession"
          description: Created
          headers:
            Location:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start a job unit, or a part of it
      tags:
        - jobs
      x-futago-permission: jobs:operate
      x-futago-role: operator
  /api/v1/sessions.csv:
    get:
      description: The filters are those of the list. Times are in UTC. More than 16 MiB are refused. Requires the role viewer.
      operationId: export-sessions
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Only sessions of this unit.
          explode: false
          in: query
          name: unit
          schema:
            description: Only sessions of this unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: Only sessions that have not ended.
          explode: false
          in: query
          name: open
          schema:
            description: Only sessions that have not ended.
            type: boolean
        - description: Only sessions that ended so.
          explode: false
          in: query
          name: result
          schema:
            description: Only sessions that ended so.
            enum:
              - succeeded
              - failed
              - skipped
            type: string
        - description: Only sessions that had not ended before this time.
          explode: false
          in: query
          name: from
          schema:
            description: Only sessions that had not ended before this time.
            format: date-time
            type: string
        - description: Only sessions that started before this time.
          explode: false
          in: query
          name: to
          schema:
            description: Only sessions that started before this time.
            format: date-time
            type: string
        - description: Only sessions of this business day.
          explode: false
          in: query
          name: day
          schema:
            description: Only sessions of this business day.
            format: date
            type: string
        - description: Add a row for each job.
          explode: false
          in: query
          name: jobs
          schema:
            description: Add a row for each job.
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            text/csv:
              schema:
                type: string
          description: The sessions, newest first
          headers:
            Content-Type:
              schema:
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Export job sessions as CSV
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/sessions/{id}:
    get:
      description: As a tree, with what each job waits for. The output of a run is under /api/v1/runs, by the name shown here. Requires the role viewer.
      operationId: get-session
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            maxLength: 40
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SessionDetail"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: A session with all its jobs
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/sessions/{id}/operate:
    post:
      description: 409 means that the job's state does not allow the operation; the response says what is allowed. Requires the role operator.
      operationId: operate-session
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: id
          required: true
          schema:
            maxLength: 40
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Operation"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Start, hold, stop or end a job of a session, and more
      tags:
        - jobs
      x-futago-permission: jobs:operate
      x-futago-role: operator
  /api/v1/settings/intake:
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-intake-settings
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/IntakeSettings"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the intake settings
      tags:
        - events
      x-futago-permission: settings:read
      x-futago-role: viewer
    put:
      description: "Send the revision that you read: if it is not the current one, the response is 409. Each change advances it. Requires the role operator."
      operationId: put-intake-settings
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/IntakeSettings"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/IntakeSettings"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set the intake settings
      tags:
        - events
      x-futago-permission: settings:write
      x-futago-role: operator
  /api/v1/settings/registration:
    get:
      description: These rules create nodes for agent hosts that match no node. Requires the role viewer.
      operationId: get-registration
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Registration"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the registration settings
      tags:
        - agents
      x-futago-permission: settings:read
      x-futago-role: viewer
    put:
      description: "Send the revision that you read: if it is not the current one, the response is 409. Each change advances it. Requires the role operator."
      operationId: put-registration
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Registration"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Registration"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set the registration settings
      tags:
        - agents
      x-futago-permission: settings:write
      x-futago-role: operator
  /api/v1/silences:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-silences
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/AlertSilence"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List silences
      tags:
        - alerts
      x-futago-permission: silences:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-silences
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/AlertSilence"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several silences
      tags:
        - alerts
      x-futago-permission: silences:write
      x-futago-role: operator
  /api/v1/silences/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-silence
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one silence
      tags:
        - alerts
      x-futago-permission: silences:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-silence
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertSilence"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one silence
      tags:
        - alerts
      x-futago-permission: silences:read
      x-futago-role: viewer
    put:
      description: A silence withholds notifications for a period, or whenever a calendar operates. Requires the role operator.
      operationId: put-silence
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/AlertSilence"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AlertSilence"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one silence
      tags:
        - alerts
      x-futago-permission: silences:write
      x-futago-role: operator
  /api/v1/snmp/walk:
    post:
      description: The leader reads them with the node's SNMP settings. A device that does not answer gives 409. Requires the role operator.
      operationId: walk-snmp
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/DeviceWalkRequest"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DeviceWalkPage"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Read a node's SNMP variables
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
  /api/v1/status:
    get:
      description: The state of all members as this manager sees it; it asks them, within about a second. Requires the role viewer.
      operationId: status
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ClusterStatus"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the cluster's status and redundancy
      tags:
        - status
      x-futago-permission: status:read
      x-futago-role: viewer
  /api/v1/switch:
    post:
      description: The other manager becomes the leader. The request is rejected if it has not caught up. Requires the role admin.
      operationId: switch
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Transfer leadership
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/switches:
    get:
      description: Newest first, with the duration of each step. The newest 10,000 are kept. Requires the role viewer.
      operationId: list-switches
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: "Cursor: switches of terms below this one."
          explode: false
          in: query
          name: before
          schema:
            description: "Cursor: switches of terms below this one."
            format: int64
            minimum: 0
            type: integer
        - description: Page size.
          explode: false
          in: query
          name: limit
          schema:
            default: 20
            description: Page size.
            format: int64
            maximum: 1000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/Switch"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List the failover history
      tags:
        - cluster
      x-futago-permission: status:read
      x-futago-role: viewer
  /api/v1/switches/{term}:
    get:
      description: Each term has one leader, so it has one record. Requires the role viewer.
      operationId: get-switch
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: term
          required: true
          schema:
            format: int64
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Switch"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: The switch of one term
      tags:
        - cluster
      x-futago-permission: status:read
      x-futago-role: viewer
  /api/v1/template-plan:
    get:
      description: Changes nothing. To apply the template, send the reply's repository, monitors and dependencies to their own paths, in this order. Requires the role operator.
      operationId: plan-template
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - explode: false
          in: query
          name: template
          required: true
          schema:
            maxLength: 64
            type: string
        - description: Nodes, enrolled agents or scopes.
          explode: true
          in: query
          name: name
          required: true
          schema:
            description: Nodes, enrolled agents or scopes.
            items:
              type: string
            maxItems: 1000
            type:
              - array
              - "null"
        - description: Values of parameters, as NAME=VALUE.
          explode: true
          in: query
          name: set
          schema:
            description: Values of parameters, as NAME=VALUE.
            items:
              type: string
            maxItems: 50
            type:
              - array
              - "null"
        - description: Rewrite the monitors that they have from the template.
          explode: false
          in: query
          name: replace
          schema:
            description: Rewrite the monitors that they have from the template.
            type: boolean
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TemplatesPlan"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Plan the use of a template
      tags:
        - monitoring
      x-futago-permission: monitors:write
      x-futago-role: operator
  /api/v1/templates:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-templates
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/TemplatesTemplate"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List templates
      tags:
        - monitoring
      x-futago-permission: templates:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-templates
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/TemplatesTemplate"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several templates
      tags:
        - monitoring
      x-futago-permission: templates:write
      x-futago-role: operator
  /api/v1/templates/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-template
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one template
      tags:
        - monitoring
      x-futago-permission: templates:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-template
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TemplatesTemplate"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one template
      tags:
        - monitoring
      x-futago-permission: templates:read
      x-futago-role: viewer
    put:
      description: A template is a set of monitors with parameters, for futago monitor add. It replaces a shipped template of the same name. Requires the role operator.
      operationId: put-template
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TemplatesTemplate"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TemplatesTemplate"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one template
      tags:
        - monitoring
      x-futago-permission: templates:write
      x-futago-role: operator
  /api/v1/third-vote:
    put:
      description: Requires both managers, but not the old register. The response is sent when the new one is in use. After a 504 the managers continue the move, and the request may be repeated, also with another register. Requires the role admin.
      operationId: put-third-vote
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/RegisterRequest"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Move the third vote to another register
      tags:
        - cluster
      x-futago-role: admin
  /api/v1/tokens:
    get:
      description: Without their secrets. Requires the role admin.
      operationId: list-tokens
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/TokenView"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List tokens
      tags:
        - accounts
      x-futago-role: admin
    post:
      description: The token is shown once. Requires the role admin.
      operationId: create-token
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewToken"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CreatedToken"
          description: Created
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Create an API token
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/tokens/{id}:
    delete:
      description: It is refused from then on, and its live streams end within seconds. Requires the role admin.
      operationId: delete-token
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one token
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: Without its secret. Requires the role admin.
      operationId: get-token
      parameters:
        - in: path
          name: id
          required: true
          schema:
            maxLength: 64
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TokenView"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one token
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/trigger-plan:
    get:
      description: In time order. When next is set, the plan continues from there. Requires the role viewer.
      operationId: plan-triggers
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: The default is now.
          explode: false
          in: query
          name: from
          schema:
            description: The default is now.
            format: date-time
            type: string
        - description: Exclusive; the default is a day after from.
          explode: false
          in: query
          name: until
          schema:
            description: Exclusive; the default is a day after from.
            format: date-time
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TriggerPlan"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List upcoming scheduled starts
      tags:
        - jobs
      x-futago-permission: triggers:read
      x-futago-role: viewer
  /api/v1/triggers:
    get:
      description: Each with when it is due next, the last session that it started, and what prevents it from starting any. Requires the role viewer.
      operationId: list-triggers
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/TriggerStatus"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List triggers
      tags:
        - jobs
      x-futago-permission: triggers:read
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-triggers
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/Trigger"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PutUnit"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several triggers
      tags:
        - jobs
      x-futago-permission: triggers:write
      x-futago-role: operator
  /api/v1/triggers/{name}:
    delete:
      description: Sessions that it has started continue. Requires the role operator.
      operationId: delete-trigger
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one trigger
      tags:
        - jobs
      x-futago-permission: triggers:write
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-trigger
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trigger"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one trigger
      tags:
        - jobs
      x-futago-permission: triggers:read
      x-futago-role: viewer
    put:
      description: It has one of schedule, event and file. The unit, the calendar and the nodes that it names must exist. With a revision in the body, the response is 409 if the object has changed since. Requires the role operator.
      operationId: put-trigger
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/Trigger"
        required: true
      responses:
        "204":
          description: No Content
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one trigger
      tags:
        - jobs
      x-futago-permission: triggers:write
      x-futago-role: operator
  /api/v1/triggers/{name}/operate:
    post:
      description: The trigger stays unchanged. The response is the run as it is now planned. Requires the role operator.
      operationId: change-planned-run
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/BatchPlanOperation"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PlannedStart"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Hold, cancel or move a planned run, or skip one of its jobs
      tags:
        - jobs
      x-futago-permission: jobs:operate
      x-futago-role: operator
  /api/v1/tzdata-releases:
    get:
      description: Sorted by name. Requires the role viewer.
      operationId: list-tzdata-releases
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/TzdataRelease"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List tzdata-releases
      tags:
        - jobs
      x-futago-role: viewer
    post:
      description: Sets all of them or none. Requires the role operator.
      operationId: set-tzdata-releases
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              items:
                $ref: "#/components/schemas/TzdataRelease"
              maxItems: 2000
              minItems: 1
              type:
                - array
                - "null"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/ResourceObject"
                type:
                  - array
                  - "null"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set several tzdata-releases
      tags:
        - jobs
      x-futago-role: operator
  /api/v1/tzdata-releases/{name}:
    delete:
      description: Refused while another object refers to it, unless it is forced. Requires the role operator.
      operationId: delete-tzdata-release
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove one tzdata-release
      tags:
        - jobs
      x-futago-role: operator
    get:
      description: As it was set, with secrets masked. Requires the role viewer.
      operationId: get-tzdata-release
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TzdataRelease"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one tzdata-release
      tags:
        - jobs
      x-futago-role: viewer
    put:
      description: Time zone rules that replace the built-in ones while they are newer. futago tzdata load creates this. Requires the role operator.
      operationId: put-tzdata-release
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            pattern: ^[A-Za-z0-9][A-Za-z0-9._@-]*$
            x-pattern-description: letters, digits and . _ @ -, a letter or digit first
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/TzdataRelease"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TzdataRelease"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one tzdata-release
      tags:
        - jobs
      x-futago-role: operator
  /api/v1/users:
    get:
      description: Without passwords. Requires the role admin.
      operationId: list-users
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: Start after this name or ID.
          explode: false
          in: query
          name: after
          schema:
            description: Start after this name or ID.
            type: string
        - description: Page size. The default is all objects.
          explode: false
          in: query
          name: limit
          schema:
            description: Page size. The default is all objects.
            format: int64
            maximum: 10000
            minimum: 1
            type: integer
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/UserView"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List users
      tags:
        - accounts
      x-futago-role: admin
    post:
      description: The name must be new. Requires the role admin.
      operationId: create-user
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewUser"
        required: true
      responses:
        "201":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserView"
          description: Created
          headers:
            Location:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Create a user
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/users/{name}:
    delete:
      description: The last admin cannot be removed. A warning names each API token that the user created. Requires the role admin.
      operationId: delete-user
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: Remove what is in use. The Futago-Warning headers say what that does to its users.
          in: query
          name: force
          schema:
            type: boolean
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            type: string
        - description: Also remove the API tokens that the user created.
          explode: false
          in: query
          name: revoke_tokens
          schema:
            description: Also remove the API tokens that the user created.
            type: boolean
      responses:
        "204":
          description: No Content
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Remove a user
      tags:
        - accounts
      x-futago-role: admin
    get:
      description: Without the password. Requires the role admin.
      operationId: get-user
      parameters:
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserView"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get one user
      tags:
        - accounts
      x-futago-role: admin
    put:
      description: The user must exist, and what is left out stays. A new password ends the user's sessions. Requires the role admin.
      operationId: change-user
      parameters:
        - description: Change only the object with this ETag.
          in: header
          name: If-Match
          schema:
            type: string
        - description: With *, create but never replace.
          in: header
          name: If-None-Match
          schema:
            type: string
        - in: path
          name: name
          required: true
          schema:
            maxLength: 64
            type: string
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Validate without changing anything.
          in: query
          name: dry_run
          schema:
            type: boolean
        - description: CLASS:NAME of an object that the body may refer to although it does not exist.
          in: query
          name: assume
          schema:
            items:
              type: string
            type: array
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/UserChange"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/UserView"
          description: OK
          headers:
            ETag:
              schema:
                description: The revision, for If-Match. A dry run has none.
                type: string
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "412":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Set one user
      tags:
        - accounts
      x-futago-role: admin
  /api/v1/virtual-services:
    get:
      description: Directors report states, connections and rates to the leader; a standby asks it. Requires the role viewer.
      operationId: list-virtual-services
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Start after this name or ID.
          in: query
          name: after
          schema:
            type: string
        - description: Page size. The default is all objects.
          in: query
          name: limit
          schema:
            maximum: 10000
            minimum: 1
            type: integer
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: GROUP or GROUP/RESOURCE. The default is all services.
          explode: false
          in: query
          name: service
          schema:
            description: GROUP or GROUP/RESOURCE. The default is all services.
            maxLength: 129
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/LbService"
                type:
                  - array
                  - "null"
          description: OK
          headers:
            Link:
              schema:
                description: The next page (rel=next), if there is one.
                type: string
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List virtual services with their real servers
      tags:
        - groups
      x-futago-permission: groups:read
      x-futago-role: viewer
  /api/v1/virtual-services/diagnosis:
    get:
      description: The agents of the real servers inspect their hosts. The request waits up to 6 s for them. Requires the role operator.
      operationId: diagnose-virtual-services
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
        - description: GROUP or GROUP/RESOURCE. The default is all services.
          explode: false
          in: query
          name: service
          schema:
            description: GROUP or GROUP/RESOURCE. The default is all services.
            maxLength: 129
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/LbFinding"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Explain why traffic does not flow
      tags:
        - groups
      x-futago-permission: groups:operate
      x-futago-role: operator
  /api/v1/virtual-services/operations:
    post:
      description: The response comes once the change is committed. The server's state shows when it has taken effect. Requires the role operator.
      operationId: operate-real-server
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LbOperation"
        required: true
      responses:
        "204":
          description: No Content
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Drain or enable a real server
      tags:
        - groups
      x-futago-permission: groups:operate
      x-futago-role: operator
  /api/v1/what-if:
    get:
      description: One outcome for each part that can fail, the worst first, and after each those of a second fault. It asks the members, within about a second. Requires the role viewer.
      operationId: what-if
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Forecast"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Predict the effect of each possible fault
      tags:
        - status
      x-futago-permission: status:read
      x-futago-role: viewer
  /api/v1/whoami:
    get:
      description: The caller and its role. Requires the role viewer.
      operationId: whoami
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Identity"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: Get the caller's identity
      tags:
        - accounts
      x-futago-role: viewer
  /api/v1/winrm-operations:
    post:
      description: The manager uses the node's credentials. A repeated set or invoke is refused (409), because results are not stored. Requires the role operator.
      operationId: call-winrm
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WinrmCall"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WinrmCallResult"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Query or change a node through WinRM
      tags:
        - runs
      x-futago-role: operator
  /api/v1/work:
    get:
      description: Each due time, file, event or start by hand that has failed or was missed, and is neither complete nor waived. The oldest comes first. Requires the role viewer.
      operationId: list-work
      parameters:
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Only the work of this unit.
          explode: false
          in: query
          name: unit
          schema:
            description: Only the work of this unit.
            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$
            x-pattern-description: letters, digits and . _ -, a letter or digit first, at most 64
            type: string
        - description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
          explode: false
          in: query
          name: consistency
          schema:
            default: local
            description: local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it.
            enum:
              - local
              - strong
            type: string
      responses:
        "200":
          content:
            application/json:
              schema:
                items:
                  $ref: "#/components/schemas/WorkUnfinishedWork"
                type:
                  - array
                  - "null"
          description: OK
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
      summary: List unfinished work
      tags:
        - jobs
      x-futago-permission: jobs:read
      x-futago-role: viewer
  /api/v1/work/{id}/operate:
    post:
      description: Continuing runs only what is owed. It resumes the latest session, or starts one that keeps the results of the others. Requires the role operator.
      operationId: operate-work
      parameters:
        - description: 32 hexadecimal digits or a UUID, unique to each change. Repeating the request with the same key takes effect at most once. The key is remembered for a day.
          in: header
          name: Idempotency-Key
          schema:
            examples:
              - 6f1d0f2c9f5f4a3d8f2a9a4a3a3f0b1c
            type: string
        - description: With true a standby forwards the request to the leader, and with false it returns 421. The default is true for changes, except from Go's standard HTTP client.
          in: header
          name: Futago-Forward
          schema:
            type: boolean
        - description: Of the work, or of one of its sessions.
          in: path
          name: id
          required: true
          schema:
            description: Of the work, or of one of its sessions.
            maxLength: 64
            type: string
      requestBody:
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/WorkWorkOperation"
        required: true
      responses:
        "200":
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/WorkWorkOutcome"
          description: OK
        "400":
          $ref: "#/components/responses/Problem"
        "401":
          $ref: "#/components/responses/Problem"
        "403":
          $ref: "#/components/responses/Problem"
        "404":
          $ref: "#/components/responses/Problem"
        "408":
          $ref: "#/components/responses/Problem"
        "409":
          $ref: "#/components/responses/Problem"
        "413":
          $ref: "#/components/responses/Problem"
        "415":
          $ref: "#/components/responses/Problem"
        "421":
          $ref: "#/components/responses/Problem"
        "422":
          $ref: "#/components/responses/Problem"
        "429":
          $ref: "#/components/responses/Problem"
        "500":
          $ref: "#/components/responses/Problem"
        "503":
          $ref: "#/components/responses/Problem"
        "504":
          $ref: "#/components/responses/Problem"
        "507":
          $ref: "#/components/responses/Problem"
      summary: Continue or waive a piece of work
      tags:
        - jobs
      x-futago-permission: jobs:operate
      x-futago-role: operator
security:
  - token: []
  - password: []
  - session: []
servers:
  - url: /
tags:
  - description: Redundancy and diagnostics.
    name: status
  - description: Events, their intake and event rules.
    name: events
  - description: Alerts, routes, channels and silences.
    name: alerts
  - description: Monitors, their results and metrics.
    name: monitoring
  - description: Nodes, scopes, credentials and discovery.
    name: repository
  - description: References, and objects of no other subject.
    name: settings
  - description: Users, roles, sign-in, certificates and the audit trail.
    name: accounts
  - description: Agents and their enrolment.
    name: agents
  - description: Membership, switchovers and backups.
    name: cluster
  - description: Commands on nodes.
    name: runs
  - description: Job units, job sessions, triggers and calendars.
    name: jobs
  - description: Failover groups.
    name: groups
  - description: Probes in virtual machines.
    name: guests
