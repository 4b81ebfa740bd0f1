# Weir capturing the example database of examples/postgres. See docs/DEPLOYMENT.md.
# The default passwords are for a trial only. PostgreSQL's port is not published.
services:
  postgres:
    image: postgres:15
    command: ["postgres", "-c", "wal_level=logical"]
    environment:
      POSTGRES_DB: shop
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-trial-admin-password}
      WEIR_PASSWORD: ${WEIR_PASSWORD:-trial-capture-password}
    volumes:
      - postgres-data:/var/lib/postgresql/data
      - ./examples/postgres:/example:ro
      - ./packaging/container/init.sql:/docker-entrypoint-initdb.d/init.sql:ro
    healthcheck:
      # Over TCP, which the image enables only after init.sql has finished.
      test: ["CMD", "pg_isready", "-h", "127.0.0.1", "-U", "postgres"]
      interval: 2s
      retries: 30
    restart: unless-stopped

  weir:
    build: .
    depends_on:
      postgres:
        condition: service_healthy
    environment:
      WEIR_DSN: postgresql://weir:${WEIR_PASSWORD:-trial-capture-password}@postgres:5432/shop
      WEIR_HOST: weir
    ports:
      - "127.0.0.1:8083:8083"
      - "127.0.0.1:9092:9092"
    volumes:
      - weir-data:/var/lib/weir
      - ./examples/postgres/pipeline.toml:/etc/weir/shop.toml:ro
    stop_grace_period: 30s
    restart: unless-stopped

volumes:
  postgres-data:
  weir-data:
