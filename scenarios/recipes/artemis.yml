# ActiveMQ Artemis: a primary, and a backup that replicates its journal. Any user and password are accepted.
# Only the active server listens, so a program must try both addresses. The primary takes over again when it returns.
name: Artemis
install: |
  Install Java 17 or later, and unpack the distribution of ActiveMQ Artemis:
    mvn dependency:copy -Dartifact=org.apache.activemq:apache-artemis:2.40.0:tar.gz:bin -DoutputDirectory=.
    tar -C ~ -xf apache-artemis-2.40.0-bin.tar.gz
  and add --broker-dir ~/apache-artemis-2.40.0
version: |
  java=$(command -v java) && script=$(command -v artemis) || { echo "java or artemis is missing"; exit 127; }
  ls "$(dirname "$(realpath "$script")")/../lib" | grep ^artemis-server-
nodes:
  - peer: "{{address2}}"
    policy: <primary><check-for-active-server>true</check-for-active-server></primary>
  - peer: "{{address1}}"
    policy: <backup><allow-failback>true</allow-failback></backup>
ports: [5672, 61613, 61616] # AMQP 1.0, STOMP, and Core with OpenWire
files:
  etc/bootstrap.xml: |
    <broker xmlns="http://activemq.apache.org/schema">
      <jaas-security domain="activemq"/>
      <server configuration="file:{{data}}/etc/broker.xml"/>
    </broker>
  etc/management.xml: |
    <management-context xmlns="http://activemq.apache.org/schema"/>
  etc/log4j2.properties: |
    appender.out.type=Console
    appender.out.name=out
    appender.out.layout.type=PatternLayout
    appender.out.layout.pattern=%d{ISO8601}Z %p %m%n
    rootLogger=INFO,out
    logger.audit.name=org.apache.activemq.audit
    logger.audit.level=OFF
  etc/broker.xml: |
    <configuration xmlns="urn:activemq">
      <core xmlns="urn:activemq:core">
        <name>n{{node}}</name>
        <security-enabled>false</security-enabled>
        <jmx-management-enabled>false</jmx-management-enabled>
        <journal-type>NIO</journal-type>
        <journal-file-size>1M</journal-file-size>
        <connectors>
          <connector name="self">tcp://{{address}}:61616</connector>
          <connector name="peer">tcp://{{peer}}:61616</connector>
        </connectors>
        <acceptors>
          <acceptor name="core">tcp://{{address}}:61616?protocols=CORE,OPENWIRE;useEpoll=false</acceptor>
          <acceptor name="amqp">tcp://{{address}}:5672?protocols=AMQP;useEpoll=false</acceptor>
          <acceptor name="stomp">tcp://{{address}}:61613?protocols=STOMP;useEpoll=false;anycastPrefix=/queue/;multicastPrefix=/topic/</acceptor>
        </acceptors>
        <ha-policy><replication>{{policy}}</replication></ha-policy>
        <cluster-connections>
          <cluster-connection name="pair">
            <connector-ref>self</connector-ref>
            <static-connectors><connector-ref>peer</connector-ref></static-connectors>
          </cluster-connection>
        </cluster-connections>
        <address-settings>
          <address-setting match="#">
            <default-address-routing-type>ANYCAST</default-address-routing-type>
            <default-queue-routing-type>ANYCAST</default-queue-routing-type>
            <max-delivery-attempts>-1</max-delivery-attempts>
          </address-setting>
        </address-settings>
      </core>
    </configuration>
start: >
  JAVA_ARGS="-Xms128m -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-UseContainerSupport
  -Djava.net.preferIPv4Stack=true -Dartemis.instance={{data}}" artemis run
# AMQ221007: the server is active. AMQ221024: the backup has caught up. AMQ221002: the server has stopped.
ready: grep -E 'AMQ221007|AMQ221024'
leader: grep -E 'AMQ221007|AMQ221024|AMQ221002' | tail -n 1 | grep AMQ221007
environment:
  AMQP_URLS: "amqp://{{address1}}:5672,amqp://{{address2}}:5672"
  STOMP_HOSTS: "{{address1}}:61613,{{address2}}:61613"
  ARTEMIS_URL: "(tcp://{{address1}}:61616,tcp://{{address2}}:61616)"
