<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="simulate check" tests="10" failures="7" errors="0">
  <testsuite name="ops/a.toml" tests="3" failures="0" errors="0" file="ops/a.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/a.toml --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/a.toml"></testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 5s" classname="ops/a.toml"></testcase>
    <testcase name="state(orders) == Stable" classname="ops/a.toml"></testcase>
  </testsuite>
  <testsuite name="ops/it&#39;s one.toml" tests="3" failures="3" errors="0" file="ops/it&#39;s one.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7"></property>
    </properties>
    <testcase name="rebalances(orders) == 1" classname="ops/it&#39;s one.toml">
      <failure type="expectation" message="got 2">ops/it&#39;s one.toml:10&#xA;rebalance 2 at 1m46.05s: the session of orders-2 expired&#xA;1m03.05s: event 0: kill of orders-2&#xA;1m03.05s: orders-2 was killed&#xA;1m01.05s: the coordinator last heard from orders-2&#xA;1m46.05s: the session of orders-2 expired, so it was removed&#xA;settings: session.timeout.ms (45s) of orders-2&#xA;simulate explain &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7 --rebalance 2&#xA;simulate run &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7</failure>
    </testcase>
    <testcase name="evictions(orders) == 0" classname="ops/it&#39;s one.toml">
      <failure type="expectation" message="got 1">ops/it&#39;s one.toml:13&#xA;orders-2 was evicted at 1m46.05s (session expired; last contact at 1m01.05s, kill at 1m03.05s)&#xA;rebalance 2 at 1m46.05s: the session of orders-2 expired&#xA;1m03.05s: event 0: kill of orders-2&#xA;1m03.05s: orders-2 was killed&#xA;1m01.05s: the coordinator last heard from orders-2&#xA;1m46.05s: the session of orders-2 expired, so it was removed&#xA;settings: session.timeout.ms (45s) of orders-2&#xA;simulate explain &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7 --rebalance 2&#xA;simulate run &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7</failure>
    </testcase>
    <testcase name="stuck(orders) == 2" classname="ops/it&#39;s one.toml">
      <failure type="expectation" message="got 1">ops/it&#39;s one.toml:16&#xA;last match: orders was in PreparingRebalance for 5m02s (generation 1, 1m46.05s to 6m48.05s)&#xA;ended when the rebalance timeout (the longest max.poll.interval.ms of the group) removed orders-3&#xA;6m48.05s: orders-3 had not rejoined in time and was removed&#xA;rebalance 2 at 1m46.05s: the session of orders-2 expired&#xA;1m03.05s: event 0: kill of orders-2&#xA;1m03.05s: orders-2 was killed&#xA;1m01.05s: the coordinator last heard from orders-2&#xA;1m46.05s: the session of orders-2 expired, so it was removed&#xA;simulate explain &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7 --rebalance 2&#xA;simulate run &#39;ops/it&#39;\&#39;&#39;s one.toml&#39; --seed 7</failure>
    </testcase>
  </testsuite>
  <testsuite name="ops/waits.toml" tests="3" failures="3" errors="0" file="ops/waits.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ops/waits.toml --seed 7 --anomaly rebalance-storm.count=4"></property>
    </properties>
    <testcase name="longest(orders, PreparingRebalance) &lt; 30s" classname="ops/waits.toml">
      <failure type="expectation" message="got 4m37.001s">ops/waits.toml:40&#xA;simulate run ops/waits.toml --seed 7 --anomaly rebalance-storm.count=4</failure>
    </testcase>
    <testcase name="longest(orders, PreparingRebalance) &lt; 30s" classname="ops/waits.toml">
      <failure type="expectation" message="got 4m37s">ops/waits.toml:10&#xA;orders was in PreparingRebalance for 4m37.001s (generation 1, 1m24.05s to 6m01.051s)&#xA;waited for JoinGroup from orders-3; the other 3 members were waiting for assignment&#xA;orders-3 processed one batch from 1m01.05s to 6m52.55s (5m51.5s)&#xA;its heartbeat thread was alive (answered REBALANCE_IN_PROGRESS), so its session did not expire&#xA;ended when max.poll.interval.ms (5m) expired for orders-3&#xA;1m01.05s: orders-3 processed a batch from poll() for 5m&#xA;6m01.05s: max.poll.interval.ms (5m) of orders-3 expired&#xA;6m01.05s: orders-3 sent LeaveGroup (consumer poll timeout has expired.)&#xA;rebalance 2 at 1m24.05s: orders-4 joined&#xA;1m24.05s: orders-4 started&#xA;settings: max.poll.interval.ms (5m) of orders-3, group.initial.rebalance.delay.ms&#xA;simulate explain ops/waits.toml --seed 7 --rebalance 2&#xA;simulate run ops/waits.toml --seed 7 --anomaly rebalance-storm.count=4</failure>
    </testcase>
    <testcase name="leader(orders) == orders-1 at 0s" classname="ops/waits.toml">
      <failure type="expectation" message="no value: nobody leads orders">ops/waits.toml:30&#xA;simulate run ops/waits.toml --seed 7 --anomaly rebalance-storm.count=4</failure>
    </testcase>
  </testsuite>
  <testsuite name="-s.toml" tests="1" failures="1" errors="0" file="-s.toml">
    <properties>
      <property name="seed" value="7"></property>
      <property name="replay" value="simulate run ./-s.toml --seed 7"></property>
    </properties>
    <testcase name="generation(orders) == 3" classname="-s.toml">
      <failure type="expectation" message="got 1">-s.toml:9&#xA;to accept the new value of this snapshot, run simulate check --update&#xA;simulate run ./-s.toml --seed 7</failure>
    </testcase>
  </testsuite>
  <testsuite name="ops/empty.toml" tests="0" failures="0" errors="0" file="ops/empty.toml">
    <properties>
      <property name="seed" value="0"></property>
      <property name="replay" value="simulate run ops/empty.toml --seed 0"></property>
    </properties>
  </testsuite>
</testsuites>
